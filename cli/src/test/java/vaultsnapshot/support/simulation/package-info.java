/**
 * Plays random accidents and random later work in a real cluster, and judges what {@code undo}
 * makes of them. The judge reads only Vault's API, and uses no code of the product.
 */
package vaultsnapshot.support.simulation;
