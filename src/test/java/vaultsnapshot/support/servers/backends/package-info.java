/** Services that Vault itself relies on: a database, an LDAP directory and an identity provider. */
package vaultsnapshot.support.servers.backends;
