package vaultsnapshot.recovery.snapshot.storage;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;
import vaultsnapshot.core.errors.ExplainedException;

/**
 * An immutable protobuf message, parsed without generated classes. Fields are addressed by the
 * numbers in {@link Protos}, and a missing field reads as 0 or empty.
 *
 * <p>The CLI needs only those fields, so generating classes from three repositories' {@code .proto}
 * files would save little.
 */
public final class ProtobufMessage {
  private static final Field MISSING_FIELD = new Field(0, 0, 0, 0, 0);

  private final byte[] bytes;
  private final List<Field> fields = new ArrayList<>(4);

  /** The offset of the next byte to parse. Only used during construction. */
  private int position;

  /** A varint, or the offsets of a length-delimited value, which is copied only on demand. */
  private record Field(int tag, long varint, int tagStart, int start, int end) {}

  private ProtobufMessage(byte[] bytes, int start, int end) {
    this.bytes = bytes;
    this.position = start;
    while (position < end) {
      int tagStart = position;
      int tag = (int) readVarint(end);
      long valueOrLength = readVarint(end);
      int valueStart = position;
      if ((tag & 7) == 2) {
        if (valueOrLength < 0 || valueOrLength > end - position) {
          throw new BufferUnderflowException();
        }
        position += (int) valueOrLength;
      }
      fields.add(new Field(tag, valueOrLength, tagStart, valueStart, position));
    }
  }

  /**
   * Parses a message without copying it, so the caller must not modify the array afterwards. Only
   * varint and length-delimited fields are supported, because Vault's messages have no others.
   *
   * @throws BufferUnderflowException if a field runs past the end
   */
  public static ProtobufMessage parse(byte[] bytes) {
    return new ProtobufMessage(bytes, 0, bytes.length);
  }

  /**
   * Parses and converts a stored message. If it or a nested message is malformed, the error quotes
   * {@code name}, which is the entry's storage key or the item's path.
   */
  public static <T> T read(String name, byte[] bytes, Function<ProtobufMessage, T> converter)
      throws ExplainedException {
    try {
      return converter.apply(parse(bytes));
    } catch (BufferUnderflowException | DateTimeException | ArithmeticException otherFormat) {
      throw StoredJson.unknownFormatError(name);
    }
  }

  public List<String> texts(int number) {
    return fields.stream()
        .filter(field -> field.tag() == bytesTag(number))
        .map(field ->
            new String(bytes, field.start(), field.end() - field.start(), StandardCharsets.UTF_8))
        .toList();
  }

  public List<Integer> fieldNumbers(IntPredicate numberFilter) {
    List<Integer> numbers = new ArrayList<>(0);
    for (Field field : fields) {
      if (numberFilter.test(field.tag() >>> 3)) {
        numbers.add(field.tag() >>> 3);
      }
    }
    return List.copyOf(numbers);
  }

  public long varint(int number) {
    return lastFieldWithTag(number << 3).varint();
  }

  public byte[] bytes(int number) {
    Field field = lastFieldWithTag(bytesTag(number));
    return Arrays.copyOfRange(bytes, field.start(), field.end());
  }

  /** Returns a field's bytes as a range of the message's array, without copying them. */
  ByteBuffer view(int number) {
    Field field = lastFieldWithTag(bytesTag(number));
    return ByteBuffer.wrap(bytes, field.start(), field.end() - field.start());
  }

  public String text(int number) {
    Field field = lastFieldWithTag(bytesTag(number));
    return new String(bytes, field.start(), field.end() - field.start(), StandardCharsets.UTF_8);
  }

  public ProtobufMessage message(int number) {
    Field field = lastFieldWithTag(bytesTag(number));
    return new ProtobufMessage(bytes, field.start(), field.end());
  }

  /** Returns the values of a repeated message field, or the entries of a map field. */
  public List<ProtobufMessage> messages(int number) {
    List<ProtobufMessage> messages = new ArrayList<>();
    for (Field field : fields) {
      if (field.tag() == bytesTag(number)) {
        messages.add(new ProtobufMessage(bytes, field.start(), field.end()));
      }
    }
    return messages;
  }

  /** A tag is the field number, followed by three bits for the wire type. 2 is length-delimited. */
  private static int bytesTag(int number) {
    return number << 3 | 2;
  }

  private Field lastFieldWithTag(int tag) {
    for (int i = fields.size() - 1; i >= 0; i--) {
      if (fields.get(i).tag() == tag) {
        return fields.get(i);
      }
    }
    return MISSING_FIELD;
  }

  /** Replaces length-delimited fields, by number. A field that the message lacks isn't added. */
  public static byte[] replaceFields(byte[] message, Map<Integer, byte[]> replacements) {
    ByteArrayOutputStream copy = new ByteArrayOutputStream();
    for (Field field : parse(message).fields) {
      byte[] replacement = replacements.get(field.tag() >>> 3);
      if (replacement == null) {
        copy.write(message, field.tagStart(), field.end() - field.tagStart());
      } else {
        writeBytesField(copy, field.tag() >>> 3, replacement);
      }
    }
    return copy.toByteArray();
  }

  public static ProtobufMessage empty() {
    return parse(new byte[0]);
  }

  /** Returns a copy in which a string field, single or repeated, has exactly these values. */
  public ProtobufMessage withTexts(int number, Collection<String> texts) {
    return withValues(
        number, texts.stream().map(text -> text.getBytes(StandardCharsets.UTF_8)).toList());
  }

  /** Returns a copy in which a message field, single or repeated, has exactly these values. */
  public ProtobufMessage withMessages(int number, Collection<ProtobufMessage> messages) {
    return withValues(number, messages.stream().map(ProtobufMessage::toBytes).toList());
  }

  public ProtobufMessage withFlag(int number, boolean value) {
    ByteArrayOutputStream copy = serializeFields(each -> each != number);
    writeVarint(copy, number << 3);
    writeVarint(copy, value ? 1 : 0);
    return parse(copy.toByteArray());
  }

  public ProtobufMessage withFieldFrom(ProtobufMessage other, int number) {
    ByteArrayOutputStream copy = serializeFields(each -> each != number);
    copy.writeBytes(other.serializeFields(each -> each == number).toByteArray());
    return parse(copy.toByteArray());
  }

  public ProtobufMessage withoutFields(Integer... removedNumbers) {
    Set<Integer> numbers = Set.of(removedNumbers);
    return parse(serializeFields(each -> !numbers.contains(each)).toByteArray());
  }

  public byte[] toBytes() {
    return serializeFields(_ -> true).toByteArray();
  }

  private ProtobufMessage withValues(int number, List<byte[]> values) {
    ByteArrayOutputStream copy = serializeFields(each -> each != number);
    values.forEach(value -> writeBytesField(copy, number, value));
    return parse(copy.toByteArray());
  }

  private ByteArrayOutputStream serializeFields(IntPredicate numberFilter) {
    ByteArrayOutputStream copy = new ByteArrayOutputStream();
    for (Field field : fields) {
      if (numberFilter.test(field.tag() >>> 3)) {
        copy.write(bytes, field.tagStart(), field.end() - field.tagStart());
      }
    }
    return copy;
  }

  public static void writeBytesField(ByteArrayOutputStream out, int number, byte[] value) {
    writeVarint(out, bytesTag(number));
    writeVarint(out, value.length);
    out.writeBytes(value);
  }

  public static void writeVarint(ByteArrayOutputStream out, long value) {
    long remainingBits = value;
    for (; remainingBits > 0x7f; remainingBits >>>= 7) {
      out.write((int) (remainingBits & 0x7f) | 0x80);
    }
    out.write((int) remainingBits);
  }

  private long readVarint(int end) {
    long value = 0;
    int shift = 0;
    byte nextByte;
    do {
      if (position == end) {
        throw new BufferUnderflowException();
      }
      nextByte = bytes[position++];
      value |= (nextByte & 0x7fL) << shift;
      shift += 7;
    } while (nextByte < 0);
    return value;
  }
}
