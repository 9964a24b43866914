/** Enforces the template's IAM policies in tests, because LocalStack doesn't. */
@NullMarked
package vaultsnapshot.support.iam;

import org.jspecify.annotations.NullMarked;
