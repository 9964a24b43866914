/**
 * Programs that use the local servers, but aren't tests: {@code ./demo}, {@code ./drill}, the
 * benchmarks.
 */
package vaultsnapshot.programs;
