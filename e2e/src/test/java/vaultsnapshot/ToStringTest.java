package vaultsnapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.module.ModuleDescriptor;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import okhttp3.tls.HeldCertificate;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.message.BasicClassicHttpResponse;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;
import picocli.CommandLine.Model.CommandSpec;
import vaultsnapshot.core.backup.BackupServices;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.LazyContent;
import vaultsnapshot.recovery.tasks.IoConsumer;
import vaultsnapshot.support.servers.LocalCa;

/** Checks that no {@code toString} method reveals a secret. */
final class ToStringTest {
  private static final String CANARY = "hvs.CANARY";

  /** The names of string components that can contain a secret. */
  private static final Set<String> SECRET_STRINGS =
      Set.of("body", "value", "password", "jwt", "token");

  private static final HeldCertificate CLIENT = new LocalCa().clientCertificate("plain");

  private static final Map<Class<?>, Object> SAMPLES =
      Map.ofEntries(
          Map.entry(String.class, "plain"),
          Map.entry(int.class, 200),
          Map.entry(InputStream.class, InputStream.nullInputStream()),
          Map.entry(PrintStream.class, System.out),
          Map.entry(Integer.class, 200),
          Map.entry(long.class, 1L),
          Map.entry(Long.class, 1L),
          Map.entry(boolean.class, true),
          Map.entry(URI.class, URI.create("https://vault.example.com:8200")),
          Map.entry(Boolean.class, true),
          Map.entry(Path.class, Path.of("plain")),
          Map.entry(Duration.class, Duration.ofSeconds(1)),
          Map.entry(Instant.class, Instant.EPOCH),
          Map.entry(InstantSource.class, InstantSource.system()),
          Map.entry(ByteBuffer.class, ByteBuffer.allocate(0)),
          Map.entry(CommandSpec.class, CommandSpec.create()),
          Map.entry(ModuleDescriptor.Version.class, ModuleDescriptor.Version.parse("2.0.1")),
          Map.entry(X509Certificate.class, CLIENT.certificate()),
          Map.entry(PrivateKey.class, CLIENT.keyPair().getPrivate()));

  private static final List<Class<?>> CLASSES =
      Stream.of(Secret.class, LazyContent.class).flatMap(ToStringTest::classesOfModule).toList();

  @Test
  void recordsDontPrintSecrets() {
    List<Class<?>> records =
        CLASSES.stream()
            .filter(Class::isRecord)
            .filter(ToStringTest::holdsSecret)
            // Its services can't be created here. Its settings have their own test.
            .filter(type -> !type.equals(BackupServices.class))
            .toList();
    assertThat(records)
        .extracting(Class::getSimpleName)
        .contains(
            "Secret",
            "VaultToken",
            "AppRole",
            "Userpass",
            "Ldap",
            "Jwt",
            "Token",
            "ClusterSecret",
            "VaultRequest",
            "VaultResponse",
            "Change");
    assertThat(records)
        .allSatisfy(type -> assertThat(create(type).toString()).doesNotContain(CANARY));
  }

  /** The default method prints only the class name. */
  @Test
  void otherClassesHaveTheDefaultToString() {
    assertThat(CLASSES)
        .filteredOn(type -> !type.isRecord() && !type.isEnum())
        .flatMap(type -> List.of(type.getDeclaredMethods()))
        .noneMatch(method -> method.getName().equals("toString"));
  }

  private static Stream<Class<?>> classesOfModule(Class<?> member) {
    URI root = URI.create(member.getProtectionDomain().getCodeSource().getLocation().toString());
    return ReflectionSupport.findAllClassesInClasspathRoot(root, _ -> true, _ -> true).stream();
  }

  private static boolean holdsSecret(Class<?> type) {
    return holdsSecret(type, new HashSet<>());
  }

  private static boolean holdsSecret(Class<?> type, Set<Class<?>> visited) {
    if (type.equals(Secret.class) || type.equals(JsonObject.class)) {
      return true;
    }
    if (!type.getName().startsWith("vaultsnapshot.") || !visited.add(type)) {
      return false;
    }
    if (type.isSealed()) {
      return Arrays.stream(type.getPermittedSubclasses())
          .anyMatch(sub -> holdsSecret(sub, visited));
    }
    return type.isRecord()
        && Arrays.stream(type.getRecordComponents())
            .anyMatch(component ->
                isSecretString(component)
                    || classes(component.getGenericType())
                        .anyMatch(inner -> holdsSecret(inner, visited)));
  }

  private static boolean isSecretString(RecordComponent component) {
    return component.getType().equals(String.class) && SECRET_STRINGS.contains(component.getName());
  }

  /** Returns a type and its type arguments. */
  private static Stream<Class<?>> classes(Type type) {
    return switch (type) {
      case Class<?> plain -> Stream.of(plain);
      case ParameterizedType generic ->
          Stream.concat(
              classes(generic.getRawType()),
              Arrays.stream(generic.getActualTypeArguments()).flatMap(ToStringTest::classes));
      default -> Stream.empty();
    };
  }

  /** Creates a record with the canary in place of each secret. */
  private static Object create(Class<?> record) throws ReflectiveOperationException {
    RecordComponent[] components = record.getRecordComponents();
    Object[] values = new Object[components.length];
    for (int i = 0; i < components.length; i++) {
      values[i] = isSecretString(components[i]) ? CANARY : sample(components[i].getGenericType());
    }
    Constructor<?> constructor =
        record.getDeclaredConstructor(
            Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
    constructor.setAccessible(true);
    return constructor.newInstance(values);
  }

  private static Object sample(Type type) throws ReflectiveOperationException {
    if (type instanceof TypeVariable<?>) {
      return new Secret(CANARY);
    }
    if (!(type instanceof ParameterizedType generic)) {
      return sample((Class<?>) type);
    }
    Type[] arguments = generic.getActualTypeArguments();
    return switch (((Class<?>) generic.getRawType()).getSimpleName()) {
      case "Optional" -> Optional.ofNullable(sample(arguments[0]));
      case "List" -> Collections.singletonList(sample(arguments[0]));
      case "Set" -> Set.of(sample(arguments[0]));
      case "SequencedSet" -> new LinkedHashSet<>(Set.of(sample(arguments[0])));
      case "NavigableSet" -> new TreeSet<>(Set.of(sample(arguments[0])));
      case "LazyContent" -> (LazyContent<String>) () -> CANARY;
      case "IoSupplier" -> (IoSupplier<String>) () -> CANARY;
      case "IoConsumer" -> (IoConsumer<String>) _ -> {};
      case "Predicate" -> Predicate.isEqual(0);
      case "BiPredicate" -> (BiPredicate<String, String>) String::equals;
      case "Function", "UnaryOperator" -> UnaryOperator.identity();
      case "SortedMap" -> new TreeMap<>(Map.of("key", CANARY.getBytes(StandardCharsets.UTF_8)));
      case "Map" -> Collections.singletonMap("key", sample(arguments[1]));
      default -> throw new AssertionError("Add a sample for " + type);
    };
  }

  private static Object sample(Class<?> type) throws ReflectiveOperationException {
    if (type.equals(byte[].class)) {
      return CANARY.getBytes(StandardCharsets.UTF_8);
    }
    if (type.isEnum()) {
      return type.getEnumConstants()[0];
    }
    if (type.isSealed() && !SAMPLES.containsKey(type)) {
      Class<?>[] subclasses = type.getPermittedSubclasses();
      return sample(
          Arrays.stream(subclasses)
              .filter(ToStringTest::holdsSecret)
              .findFirst()
              .orElse(subclasses[0]));
    }
    if (type.equals(Secret.class)) {
      return new Secret(CANARY);
    }
    if (type.equals(HttpUriRequestBase.class)) {
      return new HttpUriRequestBase("GET", URI.create(CANARY));
    }
    if (type.equals(ClassicHttpResponse.class)) {
      return new BasicClassicHttpResponse(200, CANARY);
    }
    if (type.equals(BackupServices.class)) {
      return null;
    }
    if (type.isRecord()) {
      return create(type);
    }
    if (CLASSES.contains(type)) {
      // The other test shows that such a class prints only its name.
      return null;
    }
    if (JsonElement.class.isAssignableFrom(type)) {
      return Json.of("secret", CANARY);
    }
    return Optional.ofNullable(SAMPLES.get(type))
        .orElseThrow(() -> new AssertionError("Add a sample for " + type));
  }
}
