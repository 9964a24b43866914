/** Runs the commands of docs/recover/restore.md and docs/outage on real servers. */
@NullMarked
package vaultsnapshot.programs.drill;

import org.jspecify.annotations.NullMarked;
