package vaultsnapshot.recovery.contents;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads a protobuf message. Fields have numbers, and missing fields are 0 or empty. */
public final class ProtobufMessage {
  private final Map<Integer, Long> numbers = new HashMap<>();
  private final Map<Integer, List<byte[]>> texts = new HashMap<>();

  private ProtobufMessage() {}

  /**
   * Parses a message that was verified before. Vault's messages have only numbers and texts.
   *
   * @throws BufferUnderflowException if the message has another format
   */
  public static ProtobufMessage parse(byte[] bytes) {
    ProtobufMessage message = new ProtobufMessage();
    ByteBuffer rest = ByteBuffer.wrap(bytes);
    while (rest.hasRemaining()) {
      int tag = (int) readNumber(rest);
      long number = readNumber(rest);
      if ((tag & 7) == 2) {
        if (number < 0 || number > rest.remaining()) {
          throw new BufferUnderflowException();
        }
        byte[] text = new byte[(int) number];
        rest.get(text);
        message.texts.computeIfAbsent(tag >>> 3, absent -> new ArrayList<>()).add(text);
      } else {
        message.numbers.put(tag >>> 3, number);
      }
    }
    return message;
  }

  public long number(int field) {
    return numbers.getOrDefault(field, 0L);
  }

  public byte[] bytes(int field) {
    return texts.getOrDefault(field, List.of(new byte[0])).getLast();
  }

  public String text(int field) {
    return new String(bytes(field), StandardCharsets.UTF_8);
  }

  public ProtobufMessage message(int field) {
    return parse(bytes(field));
  }

  /** Returns a repeated field. Map entries are messages with the key in field 1, the value in 2. */
  public List<ProtobufMessage> messages(int field) {
    return texts.getOrDefault(field, List.of()).stream().map(ProtobufMessage::parse).toList();
  }

  /**
   * Returns a copy of a message in which these fields have other bytes. Others stay as they are.
   */
  static byte[] replace(byte[] message, Map<Integer, byte[]> fields) {
    ByteArrayOutputStream copy = new ByteArrayOutputStream();
    ByteBuffer rest = ByteBuffer.wrap(message);
    while (rest.hasRemaining()) {
      int start = rest.position();
      int tag = (int) readNumber(rest);
      long number = readNumber(rest);
      if ((tag & 7) == 2) {
        rest.position(rest.position() + (int) number);
      }
      byte[] replacement = fields.get(tag >>> 3);
      if (replacement == null) {
        copy.write(message, start, rest.position() - start);
      } else {
        writeBytes(copy, tag >>> 3, replacement);
      }
    }
    return copy.toByteArray();
  }

  public static void writeBytes(ByteArrayOutputStream out, int field, byte[] value) {
    writeNumber(out, field << 3 | 2);
    writeNumber(out, value.length);
    out.writeBytes(value);
  }

  public static void writeNumber(ByteArrayOutputStream out, long number) {
    long rest = number;
    for (; rest > 0x7f; rest >>>= 7) {
      out.write((int) (rest & 0x7f) | 0x80);
    }
    out.write((int) rest);
  }

  private static long readNumber(ByteBuffer bytes) {
    long number = 0;
    int shift = 0;
    byte next;
    do {
      next = bytes.get();
      number |= (next & 0x7fL) << shift;
      shift += 7;
    } while (next < 0);
    return number;
  }
}
