/** The help, the version, the shells' completion, and what to say about wrong arguments. */
@NullMarked
package vaultsnapshot.cli.help;

import org.jspecify.annotations.NullMarked;
