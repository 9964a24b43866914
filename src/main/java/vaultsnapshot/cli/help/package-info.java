/**
 * The help, the version, the shells' completion, and what to say about wrong arguments. Start
 * reading at {@code Overview}.
 */
@NullMarked
package vaultsnapshot.cli.help;

import org.jspecify.annotations.NullMarked;
