/**
 * Runs backups, in this JVM or with the packaged function, and supplies their events and receipts.
 */
package vaultsnapshot.support.backup;
