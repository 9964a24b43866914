/** Runs the commands of docs/restore.md and docs/outage on real servers. */
@NullMarked
package vaultsnapshot.programs.drill;

import org.jspecify.annotations.NullMarked;
