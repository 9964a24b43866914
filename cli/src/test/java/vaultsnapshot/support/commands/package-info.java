/** Runs the CLI, in this JVM or as a process, and reads its plans and suggested commands. */
package vaultsnapshot.support.commands;
