/** Types commands into real shells and terminals. */
package vaultsnapshot.support.shell;
