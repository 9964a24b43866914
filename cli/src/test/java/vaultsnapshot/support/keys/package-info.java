/** Clusters whose keys change, and judges of who can still use or read them. */
package vaultsnapshot.support.keys;
