package vaultsnapshot.recovery.snapshot.storage;

/**
 * The numbers of the protobuf fields that the CLI reads or writes, under their names in the {@code
 * .proto} files.
 *
 * <p>The files are in the repositories {@code hashicorp/vault}, {@code
 * hashicorp/vault-plugin-secrets-kv} and {@code hashicorp/go-kms-wrapping}. OpenBao uses the same
 * numbers. Its copies of the {@code helper} files are below {@code internal/} in {@code
 * openbao/openbao}.
 */
public final class Protos {
  private Protos() {}

  /** {@code StorageEntry} in Vault's {@code sdk/plugin/pb/backend.proto}: a snapshot's entry. */
  public static final class StorageEntryField {
    public static final int KEY = 1;
    public static final int VALUE = 2;

    private StorageEntryField() {}
  }

  /**
   * {@code BlobInfo} in go-kms-wrapping's {@code
   * github.com.hashicorp.go.kms.wrapping.v2.types.proto}: a message that a seal encrypted.
   */
  public static final class BlobInfoField {
    public static final int CIPHERTEXT = 1;
    public static final int IV = 2;
    public static final int KEY_INFO = 5;

    private BlobInfoField() {}
  }

  /** {@code KeyInfo}, next to {@code BlobInfo}: the seal key that encrypted a message. */
  public static final class KeyInfoField {
    public static final int KEY_ID = 3;
    public static final int WRAPPED_KEY = 5;

    private KeyInfoField() {}
  }

  /** {@code Bucket} in Vault's {@code helper/storagepacker/types.proto}. */
  public static final class BucketField {
    public static final int KEY = 1;
    public static final int ITEMS = 2;

    private BucketField() {}
  }

  /** {@code Item} in Vault's {@code helper/storagepacker/types.proto}. */
  public static final class BucketItemField {
    public static final int ID = 1;
    public static final int MESSAGE = 2;

    private BucketItemField() {}
  }

  /** {@code Entity} in Vault's {@code helper/identity/types.proto}. */
  public static final class EntityField {
    public static final int ALIASES = 1;
    public static final int ID = 2;
    public static final int NAME = 3;
    public static final int METADATA = 4;
    public static final int MERGED_ENTITY_IDS = 7;
    public static final int POLICIES = 8;
    public static final int MFA_SECRETS = 10;
    public static final int DISABLED = 11;

    private EntityField() {}
  }

  /** {@code Group} in Vault's {@code helper/identity/types.proto}. */
  public static final class GroupField {
    public static final int ID = 1;
    public static final int NAME = 2;
    public static final int POLICIES = 3;
    public static final int PARENT_GROUP_IDS = 4;
    public static final int MEMBER_ENTITY_IDS = 5;
    public static final int METADATA = 6;
    public static final int ALIAS = 11;
    public static final int TYPE = 12;

    private GroupField() {}
  }

  /** {@code Alias} in Vault's {@code helper/identity/types.proto}. */
  public static final class AliasField {
    public static final int ID = 1;
    public static final int CANONICAL_ID = 2;
    public static final int MOUNT_ACCESSOR = 4;
    public static final int NAME = 7;
    public static final int CUSTOM_METADATA = 12;
    public static final int LOCAL = 13;

    private AliasField() {}
  }

  /** {@code LocalAliases} in Vault's {@code helper/identity/types.proto}. */
  public static final class LocalAliasesField {
    public static final int ALIASES = 1;

    private LocalAliasesField() {}
  }

  /** {@code Config} in Vault's {@code helper/identity/mfa/types.proto}: an MFA method. */
  public static final class MfaConfigField {
    public static final int NAME = 2;

    private MfaConfigField() {}
  }

  /** {@code MFAEnforcementConfig} in Vault's {@code helper/identity/mfa/types.proto}. */
  public static final class MfaEnforcementField {
    public static final int NAME = 1;
    public static final int MFA_METHOD_IDS = 3;
    public static final int AUTH_METHOD_ACCESSORS = 4;
    public static final int AUTH_METHOD_TYPES = 5;
    public static final int IDENTITY_GROUP_IDS = 6;
    public static final int IDENTITY_ENTITY_IDS = 7;
    public static final int ID = 8;

    private MfaEnforcementField() {}
  }

  /** {@code Configuration} in the KV plugin's {@code types.proto}: an engine's settings. */
  public static final class KvConfigField {
    public static final int MAX_VERSIONS = 1;
    public static final int CAS_REQUIRED = 2;
    public static final int DELETE_VERSION_AFTER = 3;

    private KvConfigField() {}
  }

  /** {@code KeyMetadata} in the KV plugin's {@code types.proto}: a secret's metadata. */
  public static final class KeyMetadataField {
    public static final int KEY = 1;
    public static final int VERSIONS = 2;
    public static final int CURRENT_VERSION = 3;
    public static final int OLDEST_VERSION = 4;
    public static final int CREATED_TIME = 5;
    public static final int MAX_VERSIONS = 7;
    public static final int CAS_REQUIRED = 8;
    public static final int DELETE_VERSION_AFTER = 9;
    public static final int CUSTOM_METADATA = 10;
    public static final int LAST_UPDATED_BY = 11;

    private KeyMetadataField() {}
  }

  /**
   * The fields that OpenBao's {@code internal/builtin/logical/kv/types.proto} adds to {@code
   * KeyMetadata}. It adds {@code METADATA_CAS_REQUIRED} to {@code Configuration} too.
   */
  public static final class OpenBaoKvField {
    public static final int METADATA_CAS_REQUIRED = 400;
    public static final int CURRENT_METADATA_VERSION = 401;

    private OpenBaoKvField() {}
  }

  /** {@code VersionMetadata} in the KV plugin's {@code types.proto}. */
  public static final class VersionMetadataField {
    public static final int CREATED_TIME = 1;
    public static final int DELETION_TIME = 2;
    public static final int DESTROYED = 3;
    public static final int CREATED_BY = 4;

    private VersionMetadataField() {}
  }

  /** {@code Attribution} in the {@code types.proto} of Vault's KV plugin: who made a change. */
  public static final class AttributionField {
    public static final int ACTOR = 1;

    private AttributionField() {}
  }

  /** {@code Version} in the KV plugin's {@code types.proto}: one version's data. */
  public static final class KvVersionField {
    public static final int DATA = 1;
    public static final int CREATED_TIME = 2;

    private KvVersionField() {}
  }

  /** {@code UpgradeInfo} in the KV plugin's {@code types.proto}: an upgrade to KV v2. */
  public static final class UpgradeInfoField {
    public static final int DONE = 2;

    private UpgradeInfoField() {}
  }

  /** An entry of any protobuf {@code map}. */
  public static final class MapEntryField {
    public static final int KEY = 1;
    public static final int VALUE = 2;

    private MapEntryField() {}
  }

  /** {@code Any} in {@code google/protobuf/any.proto}. */
  public static final class AnyField {
    public static final int TYPE_URL = 1;
    public static final int VALUE = 2;

    private AnyField() {}
  }

  /** The well-known types {@code google.protobuf.Timestamp} and {@code Duration}. */
  public static final class TimeField {
    public static final int SECONDS = 1;
    public static final int NANOS = 2;

    private TimeField() {}
  }
}
