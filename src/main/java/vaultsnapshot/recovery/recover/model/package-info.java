/**
 * What the user asks for, and the findings that the API and pause planners add to. Nothing here
 * writes. Start reading at {@code RecoveryRequest}, and then at {@code Findings}.
 */
@NullMarked
package vaultsnapshot.recovery.recover.model;

import org.jspecify.annotations.NullMarked;
