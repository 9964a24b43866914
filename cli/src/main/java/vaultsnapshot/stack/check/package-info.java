/** Checks a deployed stack for {@code check}. Start reading at {@code StackCheck}. */
@NullMarked
package vaultsnapshot.stack.check;

import org.jspecify.annotations.NullMarked;
