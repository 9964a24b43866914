package vaultsnapshot.stack.setup;

import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.stack.AwsClients;
import vaultsnapshot.stack.samconfig.SamConfigEnv;

/**
 * What {@link Setup} will do. The plan contains no credentials.
 *
 * @param originalEnv the cluster's environment in samconfig.toml, before setup changes it
 * @param missingResources the resources to create. The others already have the right content
 * @param secretArn the ARN of the existing Secrets Manager secret, or empty if it must be created
 * @param changedParameters the template parameters to add or change in samconfig.toml, except for
 *     the ARN of a secret that doesn't exist yet
 * @param addresses the Vault addresses that the function will use
 * @param extraNodeAddresses the addresses of individual Vault nodes, which the user can choose to
 *     add
 * @param otherEnvsByAddress the new stack's addresses that another SAM environment has too, with
 *     that environment's name. Setup warns that both would back up the same cluster
 * @param hasGatewayHeaders whether the secret has HTTP headers for a gateway in front of Vault, or
 *     will be created with the user's headers
 * @param untrustedAddress the Vault address whose certificate the existing secret's CAs don't
 *     verify
 */
public record SetupPlan(
    SetupRequest request,
    SamConfigEnv originalEnv,
    DeployTarget target,
    Set<LoginResource> missingResources,
    Optional<String> secretArn,
    Map<String, String> changedParameters,
    List<URI> addresses,
    List<URI> extraNodeAddresses,
    Map<URI, String> otherEnvsByAddress,
    boolean hasSubnets,
    boolean hasGatewayHeaders,
    Optional<URI> untrustedAddress) {
  /** What the backup function needs to log in to Vault. The secret is in Secrets Manager. */
  public enum LoginResource {
    POLICY,
    AUTH_METHOD,
    ROLE,
    SECRET
  }

  /** Returns the name of the stack. A new Secrets Manager secret gets the same name. */
  public String stackName() {
    return SetupRequest.stackNameOrDefault(originalEnv);
  }

  public AwsClients aws() {
    return target.aws();
  }

  /** Creating the secret, or saving its ARN in samconfig.toml, ties the cluster to an account. */
  public boolean createsOrLinksSecret() {
    return secretArn.isEmpty() || changedParameters.containsKey(SamConfigEnv.SECRET_ARN_PARAMETER);
  }

  public boolean changesNothing() {
    return missingResources.isEmpty() && changedParameters.isEmpty();
  }

  /** Returns a copy that appends the individual nodes' addresses to the VaultAddr parameter. */
  public SetupPlan withExtraNodeAddresses() {
    List<URI> all = Stream.concat(addresses.stream(), extraNodeAddresses.stream()).toList();
    Map<String, String> newParameters = new LinkedHashMap<>(changedParameters);
    newParameters.put("VaultAddr", joinAddresses(all));
    return new SetupPlan(
        request,
        originalEnv,
        target,
        missingResources,
        secretArn,
        newParameters,
        all,
        /* extraNodeAddresses= */ List.of(),
        otherEnvsByAddress,
        hasSubnets,
        hasGatewayHeaders,
        untrustedAddress);
  }

  /** Returns a copy that also stores the user's custom HTTP headers in the new secret. */
  public SetupPlan withGatewayHeaders() {
    return new SetupPlan(
        request,
        originalEnv,
        target,
        missingResources,
        secretArn,
        changedParameters,
        addresses,
        extraNodeAddresses,
        otherEnvsByAddress,
        hasSubnets,
        /* hasGatewayHeaders= */ true,
        untrustedAddress);
  }

  public static String joinAddresses(List<URI> addresses) {
    return addresses.stream().map(URI::toString).collect(Collectors.joining(","));
  }
}
