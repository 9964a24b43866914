/** Arguments and questions that several commands share. */
@NullMarked
package vaultsnapshot.cli.options;

import org.jspecify.annotations.NullMarked;
