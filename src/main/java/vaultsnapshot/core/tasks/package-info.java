/** Runs work that can block: until a deadline, or several calls at a time. */
@NullMarked
package vaultsnapshot.core.tasks;

import org.jspecify.annotations.NullMarked;
