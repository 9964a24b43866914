/** Finds out whether a backup would succeed. Start reading at {@code SetupCheck}. */
@NullMarked
package vaultsnapshot.lambda.check;

import org.jspecify.annotations.NullMarked;
