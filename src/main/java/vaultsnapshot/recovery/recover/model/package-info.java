/** What the user asks for, and the plan that both ways of recovering fill. Nothing here writes. */
@NullMarked
package vaultsnapshot.recovery.recover.model;

import org.jspecify.annotations.NullMarked;
