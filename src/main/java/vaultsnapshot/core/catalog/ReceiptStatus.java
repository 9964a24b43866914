package vaultsnapshot.core.catalog;

import vaultsnapshot.core.text.JsonMapper;

/** The result of a successful backup run. */
public enum ReceiptStatus {
  /** The run stored a snapshot. */
  STORED,
  /** An earlier run had already stored the snapshot of this event. */
  ALREADY_STORED;

  /** Returns the status as in the JSON, such as {@code already-stored}. */
  public String label() {
    return JsonMapper.kebabCase(this);
  }
}
