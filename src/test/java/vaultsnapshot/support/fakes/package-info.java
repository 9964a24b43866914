/**
 * Servers on loopback, for tests that need special responses, logins or faults. Vault's responses
 * are copied from Vault 1.21.4, see {@code src/test/resources/vault-1.21.4/answers.md}.
 */
@NullMarked
package vaultsnapshot.support.fakes;

import org.jspecify.annotations.NullMarked;
