/**
 * The fixtures that several test packages share. Each module has its own, and can use those of the
 * modules that it depends on.
 */
package vaultsnapshot.support;
