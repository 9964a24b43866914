/** Log lines and metrics. */
@NullMarked
package vaultsnapshot.core.telemetry;

import org.jspecify.annotations.NullMarked;
