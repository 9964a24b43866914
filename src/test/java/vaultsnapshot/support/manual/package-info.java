/** Reads commands and policies from the manual's pages. */
package vaultsnapshot.support.manual;
