package vaultsnapshot.stack;

import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What {@link Setup} will do. The plan contains no secret.
 *
 * @param config the file as it is now
 * @param missing the parts to create; the others are there, with the right content
 * @param secretArn empty if the secret is missing
 * @param parameters the template's values that change, without the ARN of a new secret
 * @param addresses the addresses that the function will use
 * @param nodes the addresses of individual nodes, which the user can add
 * @param shared the addresses of a new stack that another environment also uses, mapped to that
 *     environment's name
 * @param hasSubnets whether the function will run in subnets
 * @param hasHeaders whether the secret has headers for a gateway, or will get the user's
 */
public record SetupPlan(
    SetupRequest request,
    SamConfig config,
    DeployTarget target,
    Set<Part> missing,
    Optional<String> secretArn,
    Map<String, String> parameters,
    List<URI> addresses,
    List<URI> nodes,
    Map<URI, String> shared,
    boolean hasSubnets,
    boolean hasHeaders) {
  /** The resources that the function needs to authenticate to Vault. */
  public enum Part {
    POLICY,
    LOGIN_METHOD,
    ROLE,
    SECRET
  }

  /** Returns the name of the stack, which is also that of a new secret. */
  public String stack() {
    return SetupRequest.stack(config);
  }

  public AwsAccount account() {
    return target.account();
  }

  /** Returns whether this run decides which AWS account holds the cluster's credentials. */
  public boolean choosesAccount() {
    return secretArn.isEmpty() || parameters.containsKey(SamConfig.SECRET);
  }

  public boolean changesNothing() {
    return missing.isEmpty() && parameters.isEmpty();
  }

  /** Returns the same plan with the addresses of the nodes after the others. */
  public SetupPlan withNodes() {
    List<URI> all = Stream.concat(addresses.stream(), nodes.stream()).toList();
    Map<String, String> changed = new LinkedHashMap<>(parameters);
    changed.put("VaultAddr", join(all));
    return new SetupPlan(
        request,
        config,
        target,
        missing,
        secretArn,
        changed,
        all,
        List.of(),
        shared,
        hasSubnets,
        hasHeaders);
  }

  /** Returns the same plan, whose new secret also gets the user's headers. */
  public SetupPlan withHeaders() {
    return new SetupPlan(
        request,
        config,
        target,
        missing,
        secretArn,
        parameters,
        addresses,
        nodes,
        shared,
        hasSubnets,
        true);
  }

  public static String join(List<URI> addresses) {
    return addresses.stream().map(URI::toString).collect(Collectors.joining(","));
  }
}
