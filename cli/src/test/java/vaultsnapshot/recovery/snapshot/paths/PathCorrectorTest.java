package vaultsnapshot.recovery.snapshot.paths;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URLEncoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.context.VaultPathConverter;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.support.Seed;

final class PathCorrectorTest {
  private static final String HOST = "https://vault.example.com:8200";
  private static final String UI = HOST + "/ui/vault/secrets";

  private static Optional<PathCorrection> translate(
      String namespace, boolean openBao, String typed) {
    Map<String, String> kinds = new HashMap<>(Map.of("old/", Mount.KV_V1, "sys/", "system"));
    List.of("secret/", "a/b/", "team/secret/").forEach(path -> kinds.put(path, Mount.KV_V2));
    String types =
        "transit gcpkms totp pki ssh ad aws database nomad terraform ldap gcp identity auth/approle auth/userpass auth/oci auth/token";
    Stream.of(types.split(" ", -1)).forEach(type -> kinds.put(type + "/", type));
    return new PathCorrector(kinds, namespace, openBao)
        .correct(new VaultPathConverter().convert(typed));
  }

  private static String meant(String namespace, String typed) {
    return translate(namespace, false, typed.replaceFirst("^UI", UI).replaceFirst("^HOST", HOST))
        .map(each -> each.correctedPath().text())
        .orElse("-");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          UI/secret/kv/billing%2Fdb/details?version=2                | secret/billing/db
          UI-engines/secret/kv/billing%2Fdb                          | secret/billing/db
          UI/secret/kv/db/metadata/versions                          | secret/db
          UI/secret/kv/data%2Fdb/details/edit                        | secret/data/db
          UI/secret/kv/listing/paths                                 | secret/listing
          UI/secret/kv/db?version=1&namespace=team%2F#top            | team/secret/db
          UI/secret/kv/list/billing/eu/                              | secret/billing/eu/
          UI/secret/kv/billing%2F/directory                          | secret/billing/
          UI/secret/kv/list?namespace=root                           | secret/
          UI/a%2Fb/show/v1/c+d%2525                                  | a/b/v1/c+d%25
          UI/old/show/100%                                           | old/100%
          UI/old/show/app/*                                          | old/app/*
          UI/old/list/app                                            | old/app/
          UI/secret/versions/app/db                                  | secret/app/db
          UI/disabled/show/db                                        | disabled/db
          UI/secret/kv/create                                        | -
          UI/secret/kv/billing/db/details                            | -
          UI/transit/show/pii                                        | -
          HOST/ui/vault/dashboard                                    | -
          HOST                                                       | -
          HOST/v1/secret/data/billing/db?version=1                   | secret/billing/db
          HOST/v1/team/secret/data/db                                | team/secret/db
          http://ann:pw@[::1]:8200/v1/old/data/db                    | old/data/db
          /v1/transit/decrypt/pii                                    | transit/keys/pii
          secret/data/orders/*                                       | secret/orders/
          secret/+/orders/*                                          | secret/orders/
          secret/data/+/db/*                                         | -
          secret/data/+/a                                            | -
          secret/data/a/+                                            | -
          secret/data/orders*                                        | -
          secret/data/c++/a                                          | secret/c++/a
          HOST/v1/sys/internal/ui/mounts/secret/a                    | secret/a
          HOST/v1/sys/internal/ui/mounts/secret/data/a               | secret/data/a
          HOST/v1/sys/internal/ui/mounts/secret                      | secret/
          HOST/vault/v1/secret/data/v1/old/a                         | secret/v1/old/a
          HOST/api/v1/vault/v1/secret/data/a                         | secret/a
          HOST/v1/unknown/v1/old/a                                   | unknown/v1/old/a
          HOST/vault/ui/vault/secrets/secret/show/a                  | secret/a
          HOST/v1/sys/policy/web                                     | sys/policies/acl/web
          HOST/v1/secret/metadata/app?list=true                      | secret/app/
          /v1/secret/metadata?list=true                              | secret/
          secret/metadata/*                                          | secret/
          secret/data/data/$1                                        | secret/data/$1
          secret/destroy/db                                          | secret/db
          secret/orders*                                             | -
          secret/app/data/db                                         | -
          secret/creds/db                                            | -
          old/data/db                                                | -
          old/app/*                                                  | old/app/
          transit/decrypt/pii                                        | transit/keys/pii
          transit/decrypt/*                                          | transit/keys/
          transit/sign/pii/sha2-256                                  | transit/keys/pii
          transit/datakey/wrapped/pii                                | transit/keys/pii
          transit/export/hmac-key/pii/1                              | transit/keys/pii
          transit/keys/pii/rotate                                    | transit/keys/pii
          transit/keys/pii                                           | -
          transit/keys/                                              | -
          gcpkms/keys/rotate/pii                                     | gcpkms/keys/pii
          totp/code/ann                                              | totp/keys/ann
          pki/issue/web                                              | pki/roles/web
          pki/issuer/root/sign-verbatim/web                          | pki/roles/web
          pki/roles/web/acme/directory                               | pki/roles/web
          pki/cel/sign/web                                           | pki/cel/roles/web
          pki/issuer/root                                            | -
          ssh/sign/ops                                               | ssh/roles/ops
          ssh/config/ca                                              | -
          database/creds/orders                                      | database/roles/orders
          database/static-creds/app                                  | database/static-roles/app
          database/rotate-role/app                                   | database/static-roles/app
          database/rotate-root/main                                  | database/config/main
          aws/sts/deploy                                             | aws/roles/deploy
          nomad/creds/ci                                             | nomad/role/ci
          ad/rotate-role/app                                         | ad/roles/app
          terraform/rotate-role/ci                                   | terraform/role/ci
          ldap/static-cred/team/app                                  | ldap/static-role/team/app
          ldap/library/manage/team/pool/check-in                     | ldap/library/team/pool
          gcp/static-account/ci/token                                | gcp/static-account/ci
          gcp/key/ci                                                 | gcp/roleset/ci
          identity/oidc/token/web                                    | identity/oidc/role/web
          identity/oidc/key/main/rotate                              | identity/oidc/key/main
          sys/policies/password/long/generate                        | sys/policies/password/long
          auth/approle/role/web/secret-id/lookup                     | auth/approle/role/web
          auth/approle/login                                         | -
          auth/userpass/login/ann                                    | auth/userpass/users/ann
          auth/userpass/users/ann/password                           | auth/userpass/users/ann
          auth/oci/login/web                                         | auth/oci/role/web
          auth/token/create/ci                                       | auth/token/roles/ci
          """)
  void typedPathMeans(String typed, String expected) {
    assertThat(meant("", typed)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "secret/data/db",
        "HOST/v1/secret/data/db",
        "HOST/v1/team/secret/data/db",
        "UI/secret/show/db?namespace=team"
      })
  void namespaceIsAddedOnce(String typed) {
    assertThat(meant("team", typed)).isEqualTo("team/secret/db");
  }

  @Test
  void pageOfTheRootNamespaceStaysThere() {
    assertThat(translate("team", true, UI + "/secret/show/db").orElseThrow().advice("team"))
        .contains("unset VAULT_NAMESPACE and use secret/db ");
  }

  @Test
  void anyNameSurvivesItsUrlAndIsPrintedAsText() {
    Random random = Seed.random();
    String alphabet = "a2F/%+*?#&$\\ é\n\u001b";
    for (int round = 0; round < 2000; round++) {
      String name =
          random
              .ints(8, 0, alphabet.length())
              .mapToObj(i -> alphabet.substring(i, i + 1))
              .collect(Collectors.joining("", "x", "x"));
      String encoded = URLEncoder.encode(name, UTF_8).replace("+", "%20");
      for (String start :
          List.of(UI + "/secret/kv/", UI + "/secret/show/", HOST + "/v1/secret/data/")) {
        assertThat(meant("", start + encoded)).isEqualTo("secret/" + name);
        assertThat(translate("", true, start + name).map(each -> each.advice("")).orElse(""))
            .doesNotContain("\u001b", "\n");
      }
    }
  }
}
