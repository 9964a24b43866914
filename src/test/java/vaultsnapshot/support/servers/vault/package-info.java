/**
 * Starts and administers clusters of OpenBao or HashiCorp Vault. Start with {@code LocalCluster}.
 */
package vaultsnapshot.support.servers.vault;
