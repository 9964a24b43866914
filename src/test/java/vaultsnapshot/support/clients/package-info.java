/** Vault's clients, such as its agent, Terraform and our own {@code VaultClient}. */
package vaultsnapshot.support.clients;
