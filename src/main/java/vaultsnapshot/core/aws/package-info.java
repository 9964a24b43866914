/** The HTTP clients and endpoints for the AWS SDK, and Amazon's native crypto provider. */
@NullMarked
package vaultsnapshot.core.aws;

import org.jspecify.annotations.NullMarked;
