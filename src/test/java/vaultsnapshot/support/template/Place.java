package vaultsnapshot.support.template;

/**
 * The Region and account of a stack.
 *
 * @param region such as {@code eu-central-1}
 * @param account the account ID
 */
public record Place(String region, String account) {}
