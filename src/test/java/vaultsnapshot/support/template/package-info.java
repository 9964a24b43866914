/**
 * Resolves the CloudFormation template, so that tests check the deployed resources.
 *
 * <p>Functions, references and attributes that the template doesn't use yet cause an error.
 */
@NullMarked
package vaultsnapshot.support.template;

import org.jspecify.annotations.NullMarked;
