/**
 * Settings from environment variables, and their value types. One error message reports all
 * problems. Start reading at {@code Settings}.
 */
@NullMarked
package vaultsnapshot.core.config;

import org.jspecify.annotations.NullMarked;
