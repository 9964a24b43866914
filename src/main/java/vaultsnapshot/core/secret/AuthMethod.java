package vaultsnapshot.core.secret;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The auth methods that a secret can select, each with its keys in the secret's JSON. */
@SuppressWarnings("ImmutableEnumChecker") // List.of returns immutable lists.
enum AuthMethod {
  TOKEN(List.of("token"), List.of(), List.of()),
  APPROLE(List.of("role_id"), List.of("secret_id"), List.of()),
  USERPASS(List.of("username"), List.of("password"), List.of()),
  LDAP(List.of(), List.of(), List.of("username", "password")),
  CERT(List.of(), List.of("client_cert"), List.of("role", "client_key")),
  AWS(List.of(), List.of(), List.of("role", "server_id", "sts_region")),
  JWT(List.of("jwt"), List.of(), List.of("role"));

  /** The keys that select this method if the secret names none. */
  private final List<String> selectingKeys;

  /** The keys that select it only if no method's {@link #selectingKeys} key is present. */
  private final List<String> fallbackKeys;

  private final List<String> otherKeys;

  AuthMethod(List<String> selectingKeys, List<String> fallbackKeys, List<String> otherKeys) {
    this.selectingKeys = selectingKeys;
    this.fallbackKeys = fallbackKeys;
    this.otherKeys = otherKeys;
  }

  static Optional<AuthMethod> findByName(String name) {
    return Stream.of(values()).filter(method -> method.id().equals(name)).findFirst();
  }

  /** Returns the first method that a secret's keys imply. The default is aws, which needs none. */
  static AuthMethod infer(Predicate<String> hasKey) {
    return Stream.concat(
            Stream.of(values()).filter(method -> method.selectingKeys.stream().anyMatch(hasKey)),
            Stream.of(values()).filter(method -> method.fallbackKeys.stream().anyMatch(hasKey)))
        .findFirst()
        .orElse(AWS);
  }

  /** Returns the keys from which {@link #infer} concludes a method. */
  static Stream<String> inferenceKeys() {
    return Stream.of(values())
        .flatMap(
            method -> Stream.concat(method.selectingKeys.stream(), method.fallbackKeys.stream()));
  }

  /** Returns all names for a message, as in "token, approle or jwt". */
  static String describeChoices() {
    return Stream.of(values())
        .map(AuthMethod::id)
        .collect(Collectors.joining(", "))
        .replaceFirst(", (\\w+)$", " or $1");
  }

  /** Returns the value of the key {@code method}, which is also the default mount path. */
  String id() {
    return name().toLowerCase(Locale.ROOT);
  }

  Stream<String> keys() {
    return Stream.of(selectingKeys, fallbackKeys, otherKeys).flatMap(List::stream);
  }
}
