/**
 * Finds a person's AWS profile, Region and credentials, as SAM and the AWS CLI do. Start at {@code
 * AwsSessions}, which creates each {@code AwsSession}. {@code HomeDirectory} finds the person's
 * home directory.
 */
@NullMarked
package vaultsnapshot.account;

import org.jspecify.annotations.NullMarked;
