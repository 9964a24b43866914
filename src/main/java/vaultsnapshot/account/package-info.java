/** Finds a person's AWS profile, Region and credentials, as SAM and the AWS CLI do. */
@NullMarked
package vaultsnapshot.account;

import org.jspecify.annotations.NullMarked;
