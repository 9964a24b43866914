/**
 * How Vault and OpenBao differ in what they store and allow. Start reading at {@code
 * ProductDifferences}.
 */
@NullMarked
package vaultsnapshot.recovery.snapshot.products;

import org.jspecify.annotations.NullMarked;
