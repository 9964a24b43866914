/** Reads the commands of the user documents, and types them into shells. */
package vaultsnapshot.docs;
