package vaultsnapshot.recovery.plan;

/** What a plan leaves out by design. None of these makes the command fail. */
public enum Omission implements Note.Code {
  ADDED,
  DIFFERS,
  UNCOMPARED,
  /** Value: the time. */
  SCHEDULED_DELETION,
  /** Values: their names. */
  UNSUPPORTED_FIELDS,
  /** Value: the name of the field. */
  UNSUPPORTED_RESTRICTION,
  UNREADABLE_TUNING,
  UNREADABLE_LIMITS,
  NEWER_KEY_VERSIONS,
  /** Path: the item that it refers to. */
  UNCHECKED_REFERENCE,
  ID_OF_COPY,
  ID_IN_OTHER_CLUSTER,
  ALIAS_IDS,
  MFA_SECRETS,
  /** Paths: the roles that refer to the ID. */
  ISSUER_ID,
  /** Value: the issuer's name. */
  ISSUER_REPLACED,
  /** Path: the issuer. */
  ISSUER_NOT_RECOVERED
}
