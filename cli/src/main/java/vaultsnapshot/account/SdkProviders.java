package vaultsnapshot.account;

import static vaultsnapshot.account.AwsLoginErrors.profileError;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProcessCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.auth.token.credentials.SdkTokenProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileProperty;
import software.amazon.awssdk.services.signin.SigninClient;
import software.amazon.awssdk.services.signin.auth.LoginCredentialsProvider;
import software.amazon.awssdk.services.sso.SsoClient;
import software.amazon.awssdk.services.sso.auth.SsoCredentialsProvider;
import software.amazon.awssdk.services.sso.internal.SsoAccessTokenProvider;
import software.amazon.awssdk.services.sso.internal.SsoTokenFileUtils;
import software.amazon.awssdk.services.sso.model.GetRoleCredentialsRequest;
import software.amazon.awssdk.services.ssooidc.SsoOidcClient;
import software.amazon.awssdk.services.ssooidc.SsoOidcTokenProvider;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleCredentialsProvider;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.services.sts.model.AssumeRoleRequest;
import vaultsnapshot.core.aws.AwsHttpClients;

/**
 * Creates the SDK's credential providers, and gives them STS, SSO and sign-in clients with a
 * session's settings. By default, the providers would build clients that ignore the session's
 * Region, endpoints and CA bundle. The clients stay open, because they also renew the credentials.
 */
record SdkProviders(AwsVariables variables, ClientSettings settings) {
  private static final String SESSION_NAME = "vault-snapshot";

  /** Creates a profile's provider. {@code sourceProvider} is that of its source profile, if any. */
  AwsCredentialsProvider forProfile(
      ProfileChain.Link link, Optional<AwsCredentialsProvider> sourceProvider) {
    Profile profile = settings.files().mergedFile().profile(link.profile()).orElseThrow();
    return switch (link.kind()) {
      case ROLE -> assumeRole(profile, sourceProviderFor(profile, sourceProvider));
      case WEB_IDENTITY ->
          webIdentity(
              requireSetting(profile, ProfileProperty.ROLE_ARN),
              requireSetting(profile, ProfileProperty.WEB_IDENTITY_TOKEN_FILE),
              profile.property(ProfileProperty.ROLE_SESSION_NAME));
      case IDENTITY_CENTER -> identityCenter(profile);
      case CREDENTIALS_FILE ->
          accessKeys(settings.files().credentialsFile().profile(profile.name()).orElseThrow());
      case AWS_LOGIN -> consoleLogin(profile);
      case PROCESS ->
          ProcessCredentialsProvider.builder()
              .command(
                  List.of("sh", "-c", requireSetting(profile, ProfileProperty.CREDENTIAL_PROCESS)))
              .build();
      case CONFIG_FILE -> accessKeys(profile);
      case NONE -> throw AwsLoginErrors.noCredentialsError(profile.name());
    };
  }

  AwsCredentialsProvider environmentWebIdentity() {
    return webIdentity(
        variables.get(SdkSystemSetting.AWS_ROLE_ARN).orElseThrow(),
        variables.get(SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE).orElseThrow(),
        variables.get(SdkSystemSetting.AWS_ROLE_SESSION_NAME));
  }

  /** Returns the credentials of this container's or EC2 instance's IAM role. */
  AwsCredentialsProvider machineRole() {
    AwsCredentialsProviderChain.Builder chain =
        AwsCredentialsProviderChain.builder()
            .addCredentialsProvider(ContainerCredentialsProvider.builder().build());
    if (variables.allowsInstanceMetadata()) {
      chain.addCredentialsProvider(instanceRole());
    }
    return chain.build();
  }

  private AwsCredentialsProvider instanceRole() {
    return InstanceProfileCredentialsProvider.builder()
        .profileFile(settings.files().mergedFile())
        .profileName(settings.profile())
        .build();
  }

  private AwsCredentialsProvider assumeRole(Profile profile, AwsCredentialsProvider source) {
    AssumeRoleRequest.Builder request =
        AssumeRoleRequest.builder()
            .roleArn(requireSetting(profile, ProfileProperty.ROLE_ARN))
            .roleSessionName(
                profile.property(ProfileProperty.ROLE_SESSION_NAME).orElse(SESSION_NAME));
    profile.property(ProfileProperty.EXTERNAL_ID).ifPresent(request::externalId);
    // Like the AWS CLI, ignore a malformed duration. STS then uses its default.
    profile
        .property(ProfileProperty.DURATION_SECONDS)
        .filter(seconds -> seconds.matches("\\d{1,6}"))
        .ifPresent(seconds -> request.durationSeconds(Integer.valueOf(seconds)));
    StsClient sts = settings.buildClient(StsClient.builder(), AwsHttpClients.builder(), source);
    Optional<String> serial = profile.property("mfa_serial");
    if (serial.isPresent()) {
      return new MfaCredentialsProvider(profile.name(), serial.get(), source, sts, request.build());
    }
    return StsAssumeRoleCredentialsProvider.builder()
        .stsClient(sts)
        .refreshRequest(request.build())
        .build();
  }

  private AwsCredentialsProvider sourceProviderFor(
      Profile role, Optional<AwsCredentialsProvider> sourceProvider) {
    Optional<String> credentialSource = role.property(ProfileProperty.CREDENTIAL_SOURCE);
    if (credentialSource.isPresent() == role.property(ProfileProperty.SOURCE_PROFILE).isPresent()) {
      throw profileError(
          role.name(),
          "has a role_arn, so it needs exactly one of source_profile and credential_source.");
    }
    if (credentialSource.isEmpty()) {
      return sourceProvider.orElseThrow(() ->
          profileError(
              role.name(),
              "has a source_profile that doesn't exist, or is circular. Correct it in your AWS config file."));
    }
    return switch (credentialSource.get().toLowerCase(Locale.ROOT)) {
      case "ec2instancemetadata" -> instanceRole();
      case "ecscontainer" -> ContainerCredentialsProvider.builder().build();
      case "environment" ->
          StaticCredentialsProvider.create(
              variables
                  .accessKeys()
                  .orElseThrow(() ->
                      profileError(
                          role.name(),
                          "needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, which aren't set.")));
      default ->
          throw profileError(
              role.name(),
              "has an unknown credential_source. Use Environment, Ec2InstanceMetadata or EcsContainer.");
    };
  }

  private AwsCredentialsProvider webIdentity(
      String role, String tokenFile, Optional<String> sessionName) {
    return StsWebIdentityTokenFileCredentialsProvider.builder()
        .stsClient(settings.buildUnsignedClient(StsClient.builder()))
        .roleArn(role)
        .roleSessionName(sessionName.orElse(SESSION_NAME))
        .webIdentityTokenFile(variables.expandTilde(tokenFile))
        .build();
  }

  private AwsCredentialsProvider identityCenter(Profile profile) {
    GetRoleCredentialsRequest request =
        GetRoleCredentialsRequest.builder()
            .accountId(requireSetting(profile, ProfileProperty.SSO_ACCOUNT_ID))
            .roleName(requireSetting(profile, ProfileProperty.SSO_ROLE_NAME))
            .build();
    Optional<String> sessionName = profile.property("sso_session");
    Optional<Profile> ssoSection =
        sessionName.isPresent()
            ? settings.files().mergedFile().getSection("sso-session", sessionName.get())
            : Optional.of(profile);
    if (ssoSection.isEmpty()) {
      throw profileError(
          profile.name(), "has an sso_session that doesn't exist. Run: aws configure sso");
    }
    ClientSettings regional =
        settings.inRegion(requireSetting(ssoSection.get(), ProfileProperty.SSO_REGION));
    SdkTokenProvider tokenProvider =
        sessionName.isPresent()
            ? SsoOidcTokenProvider.builder()
                .sessionName(sessionName.get())
                .ssoOidcClient(regional.buildUnsignedClient(SsoOidcClient.builder()))
                .build()
            : legacyTokenProvider(requireSetting(profile, ProfileProperty.SSO_START_URL));
    SsoCredentialsProvider.Builder provider = SsoCredentialsProvider.builder();
    return provider
        .ssoClient(regional.buildUnsignedClient(SsoClient.builder()))
        .refreshRequest(
            () -> request.toBuilder().accessToken(tokenProvider.resolveToken().token()).build())
        .build();
  }

  /** Uses the SDK's internals: no public API reads the token of a profile without sso_session. */
  private SdkTokenProvider legacyTokenProvider(String startUrl) {
    String cacheDirectory = variables.expandTilde("~/.aws/sso/cache").toString();
    return new SsoAccessTokenProvider(
        SsoTokenFileUtils.generateCachedTokenPath(startUrl, cacheDirectory));
  }

  private AwsCredentialsProvider consoleLogin(Profile profile) {
    // Use the profile's Region, because credentials from 'aws login' can only be renewed in the
    // Region that issued them. Older login caches don't record that Region, but 'aws login' uses
    // the profile's.
    ClientSettings regional =
        profile.property(ProfileProperty.REGION).map(settings::inRegion).orElse(settings);
    return LoginCredentialsProvider.builder()
        .loginSession(requireSetting(profile, ProfileProperty.LOGIN_SESSION))
        .signinClient(regional.buildUnsignedClient(SigninClient.builder()))
        .build();
  }

  private static AwsCredentialsProvider accessKeys(Profile profile) {
    return StaticCredentialsProvider.create(
        AccessKeys.toCredentials(profile)
            .orElseThrow(() ->
                profileError(
                    profile.name(), "needs both aws_access_key_id and aws_secret_access_key.")));
  }

  private static String requireSetting(Profile profile, String setting) {
    return profile
        .property(setting)
        .orElseThrow(() -> profileError(profile.name(), "has no " + setting + "."));
  }
}
