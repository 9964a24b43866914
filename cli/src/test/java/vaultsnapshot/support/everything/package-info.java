/**
 * A cluster with one of everything that its product has, and a comparison with other clusters.
 *
 * <p>To add a kind of data, create it in one of the classes {@link
 * vaultsnapshot.support.everything.SecretsEngines}, {@link
 * vaultsnapshot.support.everything.LoginMethods}, {@link
 * vaultsnapshot.support.everything.Identities} or {@link
 * vaultsnapshot.support.everything.SystemSettings}. The comparison then includes it.
 */
@NullMarked
package vaultsnapshot.support.everything;

import org.jspecify.annotations.NullMarked;
