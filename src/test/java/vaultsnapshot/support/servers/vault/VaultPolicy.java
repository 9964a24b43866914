package vaultsnapshot.support.servers.vault;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import vaultsnapshot.support.servers.TestServerException;

/** A Vault policy with one capability for each path. */
public record VaultPolicy(List<Grant> grants) {
  private static final Pattern GRANT =
      Pattern.compile("path \"([^\"]+)\" \\{ capabilities = \\[\"([a-z]+)\"] }");

  /** A capability on a path. */
  public record Grant(String path, String capability) {
    /** Returns the grant's line in a policy. */
    public String hcl() {
      return "path \"" + path + "\" { capabilities = [\"" + capability + "\"] }";
    }
  }

  public static VaultPolicy parse(String hcl) {
    VaultPolicy policy =
        new VaultPolicy(
            GRANT
                .matcher(hcl)
                .results()
                .map(match -> new Grant(match.group(1), match.group(2)))
                .toList());
    if (!policy.hcl().equals(hcl)) {
      throw new TestServerException("Can't read this policy:\n" + hcl);
    }
    return policy;
  }

  /** Returns the policy without one of its grants. */
  public VaultPolicy without(Grant grant) {
    return new VaultPolicy(grants.stream().filter(other -> !other.equals(grant)).toList());
  }

  /** Returns the text of the policy. */
  public String hcl() {
    return grants.stream().map(Grant::hcl).collect(Collectors.joining("\n"));
  }
}
