/**
 * Finds a person's AWS profile, Region and credentials, as SAM and the AWS CLI do. Start at {@code
 * AwsProfileChoice}, which creates each {@code AwsSession}.
 */
@NullMarked
package vaultsnapshot.account;

import org.jspecify.annotations.NullMarked;
