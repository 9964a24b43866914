/** Damages a cluster at random, and knows what {@code diff} must say about it. */
package vaultsnapshot.support.damage;
