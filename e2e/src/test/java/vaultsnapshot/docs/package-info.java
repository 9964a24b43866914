/** Tests of the manual, which check its links and type its commands. */
package vaultsnapshot.docs;
