/**
 * The setup check, which finds out whether a backup would succeed. Start reading at {@link
 * vaultsnapshot.lambda.check.SetupCheck}.
 */
@NullMarked
package vaultsnapshot.lambda.check;

import org.jspecify.annotations.NullMarked;
