/** What a fuzz target consists of. {@code vaultsnapshot.fuzz} lists and runs the targets. */
package vaultsnapshot.support.fuzz;
