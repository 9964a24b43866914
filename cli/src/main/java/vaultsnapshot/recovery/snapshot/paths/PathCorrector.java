package vaultsnapshot.recovery.snapshot.paths;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PathPrefixes;
import vaultsnapshot.recovery.snapshot.paths.PathCorrection.Kind;

/**
 * Converts a URL, an API endpoint or a policy's glob to the path that {@code diff} prints. This is
 * a pure function, which doesn't know what items exist. {@link PathCorrections} adds that.
 *
 * @param mountKinds each mount's kind, such as {@code KV v2} or {@code auth/ldap}, by its full path
 */
record PathCorrector(Map<String, String> mountKinds, String namespace, boolean isOpenBao) {
  private static final Pattern API_ROOT = Pattern.compile("/v1(?=/.)");

  /** The request with which {@code vault kv} finds a secret's mount. Its errors quote that URL. */
  private static final String MOUNT_LOOKUP_PREFIX = "internal/ui/mounts/";

  // Matches /ui/vault/secrets/MOUNT/PAGE, before which a gateway can add a prefix.
  private static final Pattern ENGINE_PAGE =
      Pattern.compile(".*?/ui/vault/secrets(?:-engines)?/(?<mount>[^/]+)/(?<page>.+)");

  // Vault's pages for KV v2 start with kv/. It uses the others for KV v1, and OpenBao for both.
  // Examples: kv/list/team/ for a prefix, and kv/team%2Fapp/details or show/team/app for a secret.
  private static final List<Pattern> LIST_PAGES =
      patterns("(?:kv/)?list(?:/|$)(.*)", "kv/([^/]+)/directory");
  private static final List<Pattern> SECRET_PAGES =
      patterns(
          "kv/(?!(?:create|configuration|configure)/?$)([^/]+)(?:/(?:details|edit|metadata|patch|paths)(?:/[^/]+)?)?/?",
          "(?:show|edit|metadata|edit-metadata|versions|diff)/(.+)");

  private static List<Pattern> patterns(String... expressions) {
    return Stream.of(expressions).map(Pattern::compile).toList();
  }

  /** Returns what a typed path means, or empty if it has no other known meaning. */
  Optional<PathCorrection> correct(String typedPath) {
    Optional<VaultUrl> url = VaultUrl.parse(typedPath);
    if (url.isPresent()) {
      return (url.get().isUiPage() ? pathFromUiUrl(url.get()) : pathFromApiUrl(url.get()))
          .map(intendedPath -> new PathCorrection(typedPath, new FullPath(intendedPath), Kind.URL));
    }

    String path = FullPath.namespacePrefix(namespace) + typedPath;
    String mount = mountPathOf(path);
    // OpenBao stores an SSH engine's CA as several items, so only the whole mount covers it.
    if (isOpenBao && kindOf(mount).equals("ssh") && path.equals(mount + "config/ca")) {
      return Optional.of(new PathCorrection(typedPath, new FullPath(mount), Kind.SSH_CA));
    }

    // Access logs have a URL's path without its host.
    boolean isFromAccessLog = mount.isEmpty() && typedPath.startsWith("v1/");
    String item =
        isFromAccessLog
            ? VaultUrl.parse("https://host/" + typedPath).flatMap(this::pathFromApiUrl).orElse(path)
            : itemPathOf(path);
    // Only a final /* has an equivalent. A + segment or a partial name can match unrelated paths.
    String corrected = item.replaceFirst("/\\*\\z", "/");
    if (corrected.equals(path) || PathCorrections.hasWildcard(corrected)) {
      return Optional.empty();
    }
    return Optional.of(
        new PathCorrection(typedPath, new FullPath(corrected), classify(path, corrected)));
  }

  /** It is a KV API path if the correction only removed {@code data/} or {@code metadata/}. */
  private Kind classify(String path, String corrected) {
    String mount = mountPathOf(path);
    String kvName = path.substring(mount.length()).replaceFirst("^(data|metadata)/", "");
    return corrected.equals(mount + kvName) ? Kind.KV_API_PATH : Kind.ENDPOINT_OR_GLOB;
  }

  private Optional<String> pathFromApiUrl(VaultUrl url) {
    String prefix = FullPath.namespacePrefix(namespace);
    List<String> candidates =
        API_ROOT
            .matcher(url.encodedPath())
            .results()
            .map(root -> VaultUrl.decode(url.encodedPath().substring(root.end() + 1)))
            .map(path -> url.isListRequest() && !path.endsWith("/") ? path + "/" : path)
            // A client sends its namespace either in the path or in a header.
            .map(path ->
                path.startsWith(prefix) && mountPathOf(prefix + path).isEmpty()
                    ? path
                    : prefix + path)
            .toList();

    // A gateway's prefix can contain /v1/ too, so behind one, prefer a path that is in a mount.
    boolean isBehindGateway = !url.encodedPath().startsWith("/v1/");
    return candidates.stream()
        .filter(path -> isBehindGateway && !mountPathOf(path).isEmpty())
        .findFirst()
        .or(() -> candidates.stream().findFirst())
        .map(this::itemPathOf);
  }

  private Optional<String> pathFromUiUrl(VaultUrl url) {
    Matcher pageMatch = ENGINE_PAGE.matcher(url.encodedPath());
    if (!pageMatch.matches()) {
      return Optional.empty();
    }
    FullPath mount =
        FullPath.of(url.namespace(), VaultUrl.decode(pageMatch.group("mount"))).asPrefix();
    // Other engines have pages with the same names. An unknown mount may be a disabled KV engine.
    if (!Set.of(Mount.KV_V1, Mount.KV_V2, "").contains(kindOf(mount.text()))) {
      return Optional.empty();
    }
    return decodeMatch(LIST_PAGES, pageMatch.group("page"))
        .map(prefix -> mount.append(prefix).asPrefix())
        .or(() -> decodeMatch(SECRET_PAGES, pageMatch.group("page")).map(mount::append))
        .map(FullPath::text);
  }

  private static Optional<String> decodeMatch(List<Pattern> patterns, String encodedPage) {
    return patterns.stream()
        .map(pattern -> pattern.matcher(encodedPage))
        .filter(Matcher::matches)
        .findFirst()
        .map(match -> VaultUrl.decode(match.group(1)));
  }

  /** Returns the item that an API path uses, or the path itself if it is no known endpoint. */
  private String itemPathOf(String path) {
    String mount = mountPathOf(path);
    if (kindOf(mount).equals("system") && path.startsWith(mount + MOUNT_LOOKUP_PREFIX)) {
      // ns/sys/internal/ui/mounts/kv/app means ns/kv/app. A mount's own path gets its slash.
      String secretPath =
          mount.replaceFirst("sys/$", "")
              + path.substring(mount.length() + MOUNT_LOOKUP_PREFIX.length());
      return mountKinds.containsKey(secretPath + "/") ? secretPath + "/" : secretPath;
    }
    return EndpointTable.itemPathOf(kindOf(mount), path.substring(mount.length()))
        .map(mount::concat)
        .orElse(path);
  }

  /** Returns the path of the innermost mount that contains a path, or an empty string. */
  private String mountPathOf(String path) {
    return PathPrefixes.longestIn(mountKinds.keySet(), path);
  }

  private String kindOf(String mount) {
    return mountKinds.getOrDefault(mount, "");
  }
}
