package vaultsnapshot.recovery.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.plans.SampleMerge.states;
import static vaultsnapshot.support.plans.SampleMerge.undo;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.support.plans.SampleMerge;
import vaultsnapshot.support.plans.SampleState;

/** {@link SampleState} and {@link SampleMerge} explain the tables. */
final class ItemMergeTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from     | to         | now        | result
          policy p a | policy p b | =          | write sys/policies/acl/p Raw=a
          policy p a | policy p a | policy p b | ''
          policy p a | policy p a | ''         | ''
          policy p a | policy p b | policy p c | EDITED_LATER sys/policies/acl/p (policy)
          policy p a | policy p b | ''         | DELETED_LATER sys/policies/acl/p
          policy p a | ''         | =          | create sys/policies/acl/p Raw=a
          policy p a | ''         | policy p a | ''
          policy p a | ''         | policy p c | CREATED_AGAIN sys/policies/acl/p
          ''         | policy p a | =          | ''
          """)
  void itemWithoutIdIsKnownByItsName(String from, String to, String now, String result) {
    assertThat(undo(states(from, to, now))).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from       | to           | now            | result
          role r one 1 | role r two 1 | =              | write auth/approle/role/r hmac_key=one token_ttl=1 with old credentials
          role r one 1 | role r two 1 | role r two 2   | SUCCESSOR_EDITED auth/approle/role/r
          role r one 1 | role r two 1 | role r three 1 | CREATED_AGAIN auth/approle/role/r
          role r one 1 | role r two 1 | ''             | DELETED_LATER auth/approle/role/r
          role r one 1 | ''           | role r two 1   | CREATED_AGAIN auth/approle/role/r
          role r one 1 | role r one 2 | role r two 2   | CREATED_AGAIN auth/approle/role/r
          # The original is back, and was edited since.
          role r one 1 | ''           | role r one 2   | ''
          """)
  void itemWithIdIsToldFromItsSuccessor(String from, String to, String now, String result) {
    assertThat(undo(states(from, to, now))).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                           | to                               | now                              | options                | result
          item U user/ann Password=a ttl=1 | item U user/ann Password=b ttl=2 | =                                | ''                     | write auth/u/users/ann Password=b ttl=1; KEPT_CREDENTIALS auth/u/users/ann (password)
          item U user/ann Password=a ttl=1 | item U user/ann Password=b ttl=2 | =                                | old-credentials:auth/u | write auth/u/users/ann Password=a ttl=1 with old credentials
          item U user/ann Password=a       | item U user/ann Password=b       | item U user/ann Password=a       | old-credentials:auth/u | ''
          item U user/ann Password=a       | item U user/ann Password=b       | ''                               | ''                     | ''
          # A password that was changed later isn't the accident's.
          item U user/ann Password=a ttl=1 | item U user/ann Password=a ttl=2 | item U user/ann Password=b ttl=2 | ''                     | write auth/u/users/ann Password=b ttl=1
          item U user/ann Password=a ttl=1 | item U user/ann Password=a ttl=2 | item U user/ann Password=b ttl=2 | old-credentials:auth/u | write auth/u/users/ann Password=b ttl=1
          # The user was deleted, and created again by hand.
          item U user/ann Password=a       | ''                               | item U user/ann Password=b       | ''                     | KEPT_CREDENTIALS auth/u/users/ann (password)
          item U user/ann Password=a       | ''                               | item U user/ann Password=b       | old-credentials:auth/u | write auth/u/users/ann Password=a with old credentials
          item U user/ann Password=a       | ''                               | item U user/ann Password=a       | old-credentials:auth/u | ''
          """)
  void userKeepsTheCurrentPassword(
      String from, String to, String now, String options, String result) {
    assertThat(undo(states("login U u/", from, to, now), options)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                         | to                             | now                            | options                | result
          item L config url=a bindpass=a | item L config url=b bindpass=a | item L config url=b bindpass=b | ''                     | BOUND_TO_PASSWORD auth/l/config (url)
          item L config url=a bindpass=a | item L config url=b bindpass=a | item L config url=b bindpass=b | old-credentials:auth/l | write auth/l/config bindpass=a url=a with old credentials
          item L config ttl=1 bindpass=a | item L config ttl=2 bindpass=a | =                              | old-credentials:auth/l | write auth/l/config bindpass=a ttl=1
          """)
  void addressAndPasswordBelongTogether(
      String from, String to, String now, String options, String result) {
    assertThat(undo(states("login L l/ type:ldap", from, to, now), options)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                           | to                               | now                                                       | options           | result
          item T policy/k keys=a min_decryption_version=1 | item T policy/k keys=b min_decryption_version=2 | item T policy/k keys=c min_decryption_version=1 | '' | ''
          # Trimmed versions can't join the key again. The other settings go back.
          item T policy/k min_decryption_version=1 | item T policy/k min_decryption_version=3 min_available_version=2 | = | '' | write t/keys/k min_available_version=2 min_decryption_version=2 min_encryption_version=2; TRIMMED t/keys/k (2)
          item T policy/k min_decryption_version=1 | item T policy/k min_decryption_version=2 | item T policy/k min_decryption_version=2 min_encryption_version=2 min_available_version=2 | '' | TRIMMED t/keys/k (2)
          item T policy/k min_decryption_version=2 min_encryption_version=2 | item T policy/k min_decryption_version=2 min_encryption_version=2 min_available_version=2 | = | '' | TRIMMED t/keys/k (2)
          item T policy/k min_decryption_version=1 | item T policy/k min_decryption_version=2 min_available_version=2 | = | old-credentials:t | write t/keys/k min_decryption_version=1 with old credentials
          item T policy/k min_decryption_version=1 | item T policy/k min_decryption_version=2 | = | '' | write t/keys/k min_decryption_version=1
          item T policy/k latest_version=1 | item T policy/k latest_version=2 | =                                                         | ''                | KEPT_CREDENTIALS t/keys/k (latest_version)
          item T policy/k latest_version=1 | item T policy/k latest_version=2 | item T policy/k latest_version=2 min_decryption_version=2 | old-credentials:t | write t/keys/k latest_version=1 with old credentials
          """)
  void keyKeepsItsVersionsOrGoesBackWhole(
      String from, String to, String now, String options, String result) {
    assertThat(undo(states("engine T t/ type:transit", from, to, now), options)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from               | to                             | now                        | result
          ''                   | item pki urls ocsp=b           | =                          | write pki/config/urls defaults
          item pki urls ocsp=a | ''                             | =                          | create pki/config/urls ocsp=a
          item pki urls ocsp=a | item pki urls ocsp=b           | =                          | write pki/config/urls ocsp=a
          item pki urls ocsp=a | item pki urls ocsp=a           | item pki urls ocsp=b       | ''
          ''                   | item pki config/crl expiry=72h | =                          | ''
          ''                   | item pki urls ttl=2            | item pki urls ttl=2 ocsp=c | write pki/config/urls ocsp=c
          ''                   | item pki urls ocsp=b           | item pki urls ocsp=b crl=c | EDITED_BESIDE pki/config/urls (crl); EDITED_LATER pki/config/urls (ocsp)
          """)
  void settingsExistWithoutARecord(String from, String to, String now, String result) {
    assertThat(undo(states(from, to, now))).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                            | to         | now                               | options         | result
          login U u/; item U user/ann ttl=1 | ''         | =                                 | ''              | enable auth/u/
          login U u/; item U user/ann ttl=1 | ''         | login U u/; item U user/ann ttl=2 | ''              | CREATED_AGAIN auth/u/users/ann
          login U u/; item U user/ann ttl=1 | ''         | login U u/                        | line:auth/u/    | create auth/u/users/ann ttl=1
          login U u/; item U user/ann ttl=1 | login U u/ | ''                                | ''              | ENGINE_DISABLED auth/u/users/ann (auth/u/)
          login U u/; item U user/ann ttl=1 | login U u/ | =                                 | path:auth/other | ''
          """)
  void itemFollowsItsEngine(String from, String to, String now, String options, String result) {
    assertThat(undo(states(from, to, now), options)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                                         | to                               | now                              | result
          issuer I name=a                                | issuer I name=b                  | =                                | write pki/issuer/a name=a
          issuer I name=a                                | issuer I name=b                  | issuer I name=b; issuer J name=a | NAME_TAKEN pki/issuer/a (pki/issuer/a)
          issuer I name=a; issuer J name=b               | issuer I name=b; issuer J name=a | =                                | write pki/issuer/a name=a; write pki/issuer/b name=b
          issuer I name=a; issuer J name=b               | issuer J name=a                  | =                                | create pki/issuer/a name=a; write pki/issuer/b name=b
          issuer I name=a; issuer J name=b               | issuer J name=a                  | issuer J name=a; issuer K name=b | NAME_TAKEN pki/issuer/a (pki/issuer/a); NAME_TAKEN pki/issuer/b (pki/issuer/b)
          issuer I name=a; policy p a                    | issuer I name=b                  | issuer I name=b; issuer J name=a | create sys/policies/acl/p Raw=a; NAME_TAKEN pki/issuer/a (pki/issuer/a)
          issuer I name=a                                | issuer J name=a                  | =                                | write pki/issuer/a name=a with old credentials
          issuer I name=a                                | ''                               | issuer J name=a                  | CREATED_AGAIN pki/issuer/a
          # An issuer that was imported again has another ID, and the same certificate.
          issuer I certificate=c                         | issuer J certificate=c           | =                                | write pki/issuer/I certificate=c with old credentials
          issuer I certificate=c                         | issuer J certificate=d           | =                                | create pki/issuer/I certificate=c
          issuer I certificate=c; issuer J certificate=c | issuer J certificate=c           | =                                | create pki/issuer/I certificate=c
          key K private_key=p                            | key L private_key=p              | =                                | write pki/key/K private_key=p with old credentials
          """)
  void issuerIsKnownByItsId(String from, String to, String now, String result) {
    assertThat(undo(states(from, to, now))).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                        | to                                         | now | result
          issuer I name=a               | issuer I name=a revoked=true               | =   | REVOKED pki/issuer/a
          issuer I name=a revoked=true  | issuer I name=b revoked=true               | =   | write pki/issuer/a name=a revoked=true
          issuer I certificate=c        | issuer J certificate=c revoked=true        | =   | REVOKED pki/issuer/I
          issuer I name=a certificate=c | issuer J name=a certificate=d revoked=true | =   | write pki/issuer/a certificate=c name=a with old credentials
          """)
  void revocationStays(String from, String to, String now, String result) {
    assertThat(undo(states(from, to, now))).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                                                   | to                                | now | options                           | result
          issuer I key_id=K; key K                                 | ''                                | =   | path:pki/issuer/I                 | create pki/issuer/I key_id=K; create pki/key/K
          issuer I key_id=K; key K                                 | ''                                | =   | path:pki/issuer/I exclude:pki/key | create pki/issuer/I key_id=K
          issuer I key_id=K; key K                                 | ''                                | =   | path:sys                          | ''
          issuer I key_id=K; key K name=a                          | key K name=b                      | =   | path:pki/issuer/I                 | create pki/issuer/I key_id=K
          issuer I; item pki config/issuers default=I              | ''                                | =   | path:pki/issuer/I                 | create pki/config/issuers default=I; create pki/issuer/I
          issuer I; item pki config/issuers default=I              | item pki config/issuers default=J | =   | path:pki/issuer/I                 | create pki/issuer/I
          issuer I; item pki config/issuers default=J              | ''                                | =   | path:pki/issuer/I                 | create pki/issuer/I
          issuer I key_id=K; key K; item pki config/keys default=K | key K                             | =   | path:pki/issuer/I                 | create pki/config/keys default=K; create pki/issuer/I key_id=K
          # The default is a link, and its other end stays away.
          issuer I; item pki config/issuers default=I              | ''                                | =   | exclude:pki/issuer                | LINK_LEFT_OUT pki/config/issuers (pki/issuer/I)
          """)
  void issuerBringsItsKeyAndTheDefaults(
      String from, String to, String now, String options, String result) {
    assertThat(undo(states(from, to, now), options)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # now                                 | options               | result
          PasswordHash=run token_policies=few   | ''                    | BOUND_TO_RUN_CREDENTIALS auth/l/users/u
          PasswordHash=run token_policies=few   | old-credentials:auth/ | write auth/l/users/u PasswordHash=old token_policies=many
          PasswordHash=later token_policies=few | old-credentials:auth/ | write auth/l/users/u PasswordHash=later token_policies=many
          PasswordHash=run token_policies=many  | ''                    | KEPT_CREDENTIALS
          """)
  void passwordOfARunGetsNoWiderPolicies(String now, String options, String result) {
    String user = "item L user/u ";
    MergeInputs inputs =
        states(
            "login L l/",
            user + "PasswordHash=old token_policies=many",
            user + "PasswordHash=run token_policies=few",
            user + now);

    assertThat(SampleMerge.revert(inputs, options)).startsWith(result);
    assertThat(undo(inputs, options)).doesNotContain("BOUND");
  }

  @ParameterizedTest
  @CsvSource({"read, write auth/l/users/u", "deny, BOUND_TO_RUN_CREDENTIALS"})
  void passwordOfARunLosesOnlyPoliciesThatDenyNothing(String capability, String result) {
    MergeInputs inputs =
        states(
            "login L l/; policy p capabilities=[\"%s\"]".formatted(capability),
            "item L user/u PasswordHash=old token_policies=a",
            "item L user/u PasswordHash=run token_policies=a+p",
            "=");

    assertThat(SampleMerge.revert(inputs, "")).startsWith(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from          | to              | result
          {"1":{}}        | {"1":{},"2":{}} | LIFTS_REVOCATION auth/c/crls/l
          {"1":{},"2":{}} | {"1":{}}        | write auth/c/crls/l
          """)
  void revokedCertificateCannotLogInAgain(String from, String to, String result) {
    String list = "item C crls/l serials=";

    assertThat(undo(states("login C c/ type:cert", list + from, list + to, "=")))
        .startsWith(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # now        | options  | result
          =            | path:p/  | UNKNOWN_RECORD p/r
          =            | path:p/r | write p/r data=.+
          item P r a=1 | path:p/  | ''
          """)
  void unknownRecordIsWrittenOnlyIfItIsNamed(String now, String options, String result) {
    assertThat(
            undo(states("engine P p/ type:custom", "item P r a=1", "item P r a=2", now), options))
        .matches(result);
  }

  @Test
  void laterBindingGetsNoOldPolicies() {
    String user = "item U user/ann ";
    MergeInputs inputs =
        states(
            "login U u/",
            user + "token_policies=admin token_bound_cidrs=office",
            user + "token_policies=web token_bound_cidrs=office",
            user + "token_policies=web token_bound_cidrs=anywhere");

    assertThat(undo(inputs)).isEqualTo("BOUND_TO_SETTINGS auth/u/users/ann (token_bound_cidrs)");
  }
}
