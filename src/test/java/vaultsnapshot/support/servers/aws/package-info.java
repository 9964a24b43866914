/** Starts LocalStack, which stands in for AWS. Start with {@code LocalAws}. */
package vaultsnapshot.support.servers.aws;
