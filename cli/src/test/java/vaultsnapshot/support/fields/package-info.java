/**
 * Changes each field that a server's OpenAPI describes. Its tables are in {@code resources/fields}.
 */
package vaultsnapshot.support.fields;
