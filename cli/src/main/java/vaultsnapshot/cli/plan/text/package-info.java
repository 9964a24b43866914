/**
 * Lays out plans and results as text that fits the screen. Start reading at {@code PlanRenderer}.
 */
@NullMarked
package vaultsnapshot.cli.plan.text;

import org.jspecify.annotations.NullMarked;
