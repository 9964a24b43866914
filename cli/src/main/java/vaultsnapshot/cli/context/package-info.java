/**
 * What every command runs with: its environment, cluster, history, login token and deadlines. Start
 * reading at {@link vaultsnapshot.cli.context.CommandContext}.
 */
@NullMarked
package vaultsnapshot.cli.context;

import org.jspecify.annotations.NullMarked;
