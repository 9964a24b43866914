/**
 * What {@code recover} and {@code undo} will do, and what they did, as data. It holds no secret
 * values and no wording: {@code cli.plan} renders it as text or JSON. Start reading at {@link
 * vaultsnapshot.recovery.plan.Plan}.
 */
@NullMarked
package vaultsnapshot.recovery.plan;

import org.jspecify.annotations.NullMarked;
