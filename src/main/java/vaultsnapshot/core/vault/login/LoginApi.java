package vaultsnapshot.core.vault.login;

import com.google.gson.JsonObject;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.errors.ConnectionHelp;
import vaultsnapshot.core.secret.Login;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.http.CertificateProblems;
import vaultsnapshot.core.vault.http.RequestSender;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultOperation;
import vaultsnapshot.core.vault.http.VaultRequest;
import vaultsnapshot.core.vault.http.VaultResponse;

/**
 * Logs in to Vault. A login request that a node may have processed is never repeated, because five
 * wrong passwords lock a user out, and an AppRole secret_id may work only once.
 */
public record LoginApi(RequestSender sender, Function<Login.Aws, JsonObject> awsSigner) {
  /** Matches a Vault or OpenBao token, including one that ends with the ID of a namespace. */
  private static final Pattern TOKEN_PATTERN = Pattern.compile("(hvs|s)\\.[A-Za-z0-9_.-]{20,}");

  private static final String LOCKOUT_ADVICE =
      "First, run 'vault read sys/locked-users' to see whether failed logins (five by default) have locked out the role or user. If so, wait for the lockout to end (15 minutes by default), or end it now with 'vault write -f sys/locked-users/MOUNT_ACCESSOR/unlock/ALIAS_IDENTIFIER'.";

  /** A {@link Login.Token} needs no login, and is only checked not to be a wrapping token. */
  public VaultToken logIn(URI address, Login login) throws VaultException, InterruptedException {
    if (login instanceof Login.Token tokenLogin) {
      rejectWrapped(address, tokenLogin.token());
      return VaultToken.fromUser(tokenLogin.token());
    }
    PreparedLogin attempt = prepare(login);
    VaultResponse response;
    try {
      response = sender.send(address, attempt.request());
    } catch (VaultException failure) {
      throw login instanceof Login.Aws ? StsFailure.explainIfTimeout(failure) : failure;
    }
    if (response.status() != 200) {
      Optional<VaultException> stsError =
          login instanceof Login.Aws aws
              ? StsFailure.explain(response, regionAdvice(aws))
              : Optional.empty();
      if (stsError.isPresent()) {
        throw stsError.get();
      }
      Optional<String> certificateProblem =
          login instanceof Login.Cert && response.body().contains("certificate")
              ? findCertificateProblem(response.address())
              : Optional.empty();
      if (certificateProblem.isPresent()) {
        throw response.toException(certificateProblem.get());
      }
      boolean isRefused = response.status() < 500 && response.status() != 429;
      throw isRefused
          ? response.toException(refusalAdvice(login, attempt, response))
          : response.toException();
    }
    Optional<JsonObject> authJson = response.json().flatMap(json -> Json.object(json, "auth"));
    JsonObject auth = authJson.orElseThrow(() -> response.missingContentError("token"));
    String token = Json.text(auth, "client_token").orElse("");
    // A login that still needs MFA returns 200, but no token.
    if (token.isEmpty()) {
      throw new VaultException(
          "%sVault requires a second factor (MFA). Disable MFA for this role or user, or use another auth method"
              .formatted(VaultOperation.LOGIN.errorPrefix(response.address())));
    }
    return new VaultToken(new Secret(token), tokenKind(auth));
  }

  private Optional<String> findCertificateProblem(URI address) {
    return sender.transport().wasCertificateRequested(address)
        ? CertificateProblems.describeClientProblem(sender.settings())
        : Optional.of(
            "The server didn't ask for a client certificate, so none was sent. "
                + ConnectionHelp.SEE_TROUBLESHOOTING);
  }

  private static String refusalAdvice(Login login, PreparedLogin attempt, VaultResponse response) {
    if (login instanceof Login.Aws aws && !aws.blankLoginKeys().isEmpty()) {
      return "The Secrets Manager secret has no value for %s, so the function tried the aws auth method. Store the credentials, or set 'method' to aws if you use that method"
          .formatted(String.join(", ", aws.blankLoginKeys()));
    }
    String whatToCheck =
        attempt.whatToCheck()
            + ". If the auth method is mounted at a custom path, set 'mount' to that path in the Secrets Manager secret";
    boolean canBeLocked =
        login instanceof Login.AppRole
            || login instanceof Login.Userpass
            || login instanceof Login.Ldap;
    // Suggest a lockout as only one possible cause of a 403. Vault reports a lockout as a bare
    // "permission denied", which it also returns for an unknown mount.
    return canBeLocked && response.status() == 403
        ? LOCKOUT_ADVICE + " If there is no lockout, check " + whatToCheck
        : "Check " + whatToCheck;
  }

  private static VaultToken.Kind tokenKind(JsonObject auth) {
    if (Json.text(auth, "token_type").orElse("").equals("batch")) {
      return VaultToken.Kind.BATCH;
    }
    return Json.wholeNumber(auth, "num_uses").orElse(0L) == 0
        ? VaultToken.Kind.SERVICE
        : VaultToken.Kind.USE_LIMITED;
  }

  /** This lookup doesn't consume a response-wrapping token, but any other request would. */
  private void rejectWrapped(URI address, Secret token)
      throws VaultException, InterruptedException {
    JsonObject body = Json.of("token", token.value());
    VaultRequest request = VaultRequest.of(VaultOperation.LOOK_UP_WRAPPING).withBody(body, token);
    if (sender.send(address, request).status() == 200) {
      throw new VaultException(
          "The token is a wrapping token, which works only once. Run 'vault unwrap' with it, and store the token that this prints");
    }
  }

  /** A login request, and the advice if Vault refuses it, worded to follow "Check ". */
  private record PreparedLogin(VaultRequest request, String whatToCheck) {}

  private PreparedLogin prepare(Login login) throws VaultException {
    return switch (login) {
      case Login.Token _ ->
          throw new IllegalArgumentException(
              "Internal error: vault-snapshot tried to log in to Vault although it already has a token");
      case Login.AppRole(String mount, String roleId, Optional<Secret> secretId) ->
          new PreparedLogin(
              loginRequest(mount, "")
                  .withBody(
                      Json.of("role_id", roleId, "secret_id", secretId.map(Secret::value)),
                      secretId.stream().toArray(Secret[]::new)),
              secretId.filter(id -> TOKEN_PATTERN.matcher(id.value()).matches()).isPresent()
                  ? "secret_id in the Secrets Manager secret. Its value looks like a wrapping token. Run 'vault unwrap TOKEN', and store the secret_id that it returns"
                  : "role_id and secret_id in the Secrets Manager secret. The secret_id may be revoked, used up, expired, or bound to other IP addresses. To store a new one, follow \"Rotate the credentials\" in docs/setup/login.md");
      case Login.Userpass(String mount, String user, Secret password) ->
          withPassword(mount, user, password);
      case Login.Ldap(String mount, String user, Secret password) ->
          withPassword(mount, user, password);
      case Login.Cert cert ->
          new PreparedLogin(
              loginRequest(cert.mount(), "").withBody(Json.of("name", cert.role())),
              "that the auth method trusts client_cert, and that no load balancer terminates TLS in front of Vault");
      case Login.Jwt(String mount, Optional<String> role, Secret jwt) ->
          new PreparedLogin(
              loginRequest(mount, "").withBody(Json.of("role", role, "jwt", jwt.value()), jwt),
              "that the JWT hasn't expired, and that its audience and subject match the Vault role");
      case Login.Aws aws -> {
        JsonObject body = awsSigner.apply(aws);
        yield new PreparedLogin(
            loginRequest(aws.mount(), "").withBody(body, AwsIamLoginRequest.secretsIn(body)),
            "that the Vault role's bound_iam_principal_arn contains the function's IAM role, and that server_id in the Secrets Manager secret matches the auth mount's iam_server_id_header_value. Terraform may also have created this cluster's role in another cluster, if several instances of the module share one Vault provider. Give each instance its own provider (docs/setup/terraform.md). "
                + regionAdvice(aws));
      }
    };
  }

  private static String regionAdvice(Login.Aws aws) {
    return aws.stsRegion()
        .map(region ->
            "The function signs its login for the sts_region in the Secrets Manager secret, so Vault must use the same STS Region. To set it for all clients of the auth mount, run: vault write auth/%s/config/client sts_region=%s sts_endpoint=%s"
                .formatted(
                    encodePath(aws.mount()), region, AwsIamLoginRequest.regionalEndpoint(region)))
        .orElse(
            "If Vault uses a regional STS endpoint, set sts_region in the Secrets Manager secret to that endpoint's Region");
  }

  private PreparedLogin withPassword(String mount, String user, Secret password)
      throws VaultException {
    return new PreparedLogin(
        loginRequest(mount, user).withBody(Json.of("password", password.value()), password),
        "username and password in the Secrets Manager secret. After five wrong passwords Vault locks the user for some time");
  }

  private VaultRequest loginRequest(String mount, String user) throws VaultException {
    for (String part : (mount + "/" + user).split("/", -1)) {
      if (List.of(".", "..").contains(part)) {
        throw new VaultException(
            "In the Secrets Manager secret, 'mount' or 'username' contains the invalid path segment '%s'. Correct it"
                .formatted(part));
      }
    }
    String path =
        "/v1/auth/%s/login%s"
            .formatted(encodePath(mount), user.isEmpty() ? "" : "/" + encodeSegment(user));
    return VaultRequest.of(VaultOperation.LOGIN, path);
  }

  private static String encodePath(String mount) {
    return Arrays.stream(mount.split("/", -1))
        .filter(part -> !part.isEmpty())
        .map(LoginApi::encodeSegment)
        .collect(Collectors.joining("/"));
  }

  private static String encodeSegment(String segment) {
    return URLEncoder.encode(segment, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
