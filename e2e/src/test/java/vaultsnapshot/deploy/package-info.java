/** Deploys the template into LocalStack, as the README describes. */
@NullMarked
package vaultsnapshot.deploy;

import org.jspecify.annotations.NullMarked;
