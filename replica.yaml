AWSTemplateFormatVersion: "2010-09-09"
Description: A replica bucket for Vault snapshots from another Region or account.

# Deploy this first, in the other Region or account. Then set its two outputs as parameters of template.yaml.

Parameters:
  RetentionDays:
    Type: String
    Description: How many days to keep hourly, daily, weekly and monthly snapshots. Use the value of the main stack.
    Default: 7,30,90,400
    AllowedPattern: '^[1-9][0-9]{0,4}(,[1-9][0-9]{0,4}){3}$'
    ConstraintDescription: "Use four numbers, separated by commas."
  ObjectLockMode:
    Type: String
    Description: Prevents the deletion of snapshots with S3 Object Lock. Use the value of the main stack.
    Default: none
    AllowedValues: [none, GOVERNANCE, COMPLIANCE]
  ObjectLockDays:
    Type: Number
    Description: How many days Object Lock protects each snapshot. Use the value of the main stack.
    Default: 9
    MinValue: 1
    MaxValue: 36500
  AdministratorArns:
    Type: String
    Description: >-
      The only IAM roles and users that may delete snapshots and change the bucket, separated by commas. Include the role
      that deploys this stack. If you set none, IAM policies decide who may do this.
    Default: ""
    AllowedPattern: '^(arn:[a-z0-9-]+:iam::[0-9]{12}:(role|user)/[A-Za-z0-9_+=.@/*-]+(,arn:[a-z0-9-]+:iam::[0-9]{12}:(role|user)/[A-Za-z0-9_+=.@/*-]+)*)?$'
    ConstraintDescription: "Use ARNs of IAM roles or users, separated by commas. aws iam get-role shows a role's ARN."
  SourceRoleArn:
    Type: String
    Description: >-
      The main stack's replication role, such as arn:aws:iam::111122223333:role/vault-snapshot-ReplicationRole-*. Set this
      only if the main stack is in another account. The role doesn't need to exist yet. Its name starts with the first 35
      characters of the main stack's name.
    Default: ""
    AllowedPattern: '^(arn:[a-z0-9-]+:iam::[0-9]{12}:role/[A-Za-z0-9_+=.@/-]+[*]?)?$'
    ConstraintDescription: "Use a role's ARN. Only its last character can be *."
  KeepDeletedDays:
    Type: Number
    Description: >-
      How many days an expired replica remains recoverable. This matters because an attacker in the main stack's account
      can make all replicas expire. Applies only with SourceRoleArn. Otherwise, the period is 7 days, as in the main
      stack.
    Default: 35
    MinValue: 7
    MaxValue: 36500

Conditions:
  HasSourceAccount: !Not [!Equals [!Ref SourceRoleArn, ""]]
  LocksObjects: !Not [!Equals [!Ref ObjectLockMode, none]]
  HasAdministrators: !Not [!Equals [!Ref AdministratorArns, ""]]

Resources:
  Bucket:
    Type: AWS::S3::Bucket
    # checkov:skip=CKV_AWS_18:Access logs need a second bucket, which costs extra. To record who reads snapshots, use CloudTrail data events.
    DeletionPolicy: RetainExceptOnCreate
    UpdateReplacePolicy: Retain
    Properties:
      VersioningConfiguration: {Status: Enabled}
      PublicAccessBlockConfiguration:
        BlockPublicAcls: true
        BlockPublicPolicy: true
        IgnorePublicAcls: true
        RestrictPublicBuckets: true
      OwnershipControls:
        Rules: [{ObjectOwnership: BucketOwnerEnforced}]
      BucketEncryption:
        ServerSideEncryptionConfiguration:
          - BucketKeyEnabled: true
            ServerSideEncryptionByDefault: {SSEAlgorithm: aws:kms, KMSMasterKeyID: !GetAtt Key.Arn}
      ObjectLockEnabled: !If [LocksObjects, true, !Ref AWS::NoValue]
      ObjectLockConfiguration: !If
        - LocksObjects
        - ObjectLockEnabled: Enabled
          Rule: {DefaultRetention: {Mode: !Ref ObjectLockMode, Days: !Ref ObjectLockDays}}
        - !Ref AWS::NoValue
      # Replication also copies tags, so these are the same rules as in template.yaml. Another account can set
      # these tags, so its copies stay longer as noncurrent versions.
      LifecycleConfiguration:
        Rules:
          - Id: hourly
            Status: Enabled
            TagFilters: [{Key: retention, Value: hourly}]
            ExpirationInDays: !Select [0, !Split [",", !Ref RetentionDays]]
            NoncurrentVersionExpiration: {NoncurrentDays: !If [HasSourceAccount, !Ref KeepDeletedDays, 7]}
          - Id: manual
            Status: Enabled
            TagFilters: [{Key: retention, Value: manual}]
            ExpirationInDays: 90
            NoncurrentVersionExpiration: {NoncurrentDays: !If [HasSourceAccount, !Ref KeepDeletedDays, 7]}
          - Id: leftovers
            Status: Enabled
            AbortIncompleteMultipartUpload: {DaysAfterInitiation: 1}
            ExpiredObjectDeleteMarker: true

  BucketPolicy:
    Type: AWS::S3::BucketPolicy
    DeletionPolicy: RetainExceptOnCreate
    UpdateReplacePolicy: Retain
    Properties:
      Bucket: !Ref Bucket
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
          - Sid: RequireTls
            Effect: Deny
            Principal: "*"
            Action: s3:*
            Resource: [!GetAtt Bucket.Arn, !Sub "${Bucket.Arn}/*"]
            Condition:
              Bool: {"aws:SecureTransport": "false"}
          # A policy can't name a role as Principal before it exists. Without s3:ReplicateDelete, the role can't delete.
          - !If
            - HasSourceAccount
            - Sid: SourceAccountAddsCopies
              Effect: Allow
              Principal:
                AWS: !Sub
                  - "arn:${AWS::Partition}:iam::${Account}:root"
                  - Account: !Select [4, !Split [":", !Ref SourceRoleArn]]
              Action: [s3:ReplicateObject, s3:ReplicateTags]
              Resource: !Sub "${Bucket.Arn}/*"
              Condition:
                StringLike: {"aws:PrincipalArn": !Ref SourceRoleArn}
            - !Ref AWS::NoValue
          # This doesn't block new copies, which need s3:ReplicateObject and s3:ReplicateTags.
          - !If
            - HasAdministrators
            - Sid: OnlyAdministratorsChangeSnapshots
              Effect: Deny
              Principal: "*"
              Action:
                - s3:PutObject
                - s3:PutObjectTagging
                - s3:PutObjectVersionTagging
                - s3:DeleteObjectTagging
                - s3:DeleteObjectVersionTagging
                - s3:DeleteObject
                - s3:DeleteObjectVersion
                - s3:ReplicateDelete
                - s3:PutObjectRetention
                - s3:PutObjectLegalHold
                - s3:BypassGovernanceRetention
                - s3:UpdateObjectEncryption
                - s3:DeleteBucket
                - s3:DeleteBucketPolicy
                - s3:PutBucketPolicy
                - s3:PutBucketVersioning
                - s3:PutBucketObjectLockConfiguration
                - s3:PutBucketPublicAccessBlock
                - s3:PutEncryptionConfiguration
                - s3:PutLifecycleConfiguration
                - s3:PutReplicationConfiguration
              Resource: [!GetAtt Bucket.Arn, !Sub "${Bucket.Arn}/*"]
              Condition:
                StringNotLike:
                  aws:PrincipalArn: !Split [",", !Sub "${AdministratorArns},arn:${AWS::Partition}:iam::${AWS::AccountId}:root"]
            - !Ref AWS::NoValue

  Key:
    Type: AWS::KMS::Key
    # checkov:skip=CKV_AWS_7:Each of the first two rotations adds $1 a month, and doesn't encrypt stored snapshots again.
    DeletionPolicy: RetainExceptOnCreate
    UpdateReplacePolicy: Retain
    Properties:
      Description: Encrypts copies of Vault snapshots. Don't delete it, or you can't read them.
      PendingWindowInDays: 30
      KeyPolicy:
        Version: "2012-10-17"
        Statement:
          - Sid: IamPoliciesDecide
            Effect: Allow
            Principal: {AWS: !Sub "arn:${AWS::Partition}:iam::${AWS::AccountId}:root"}
            Action: kms:*
            Resource: "*"
          - !If
            - HasSourceAccount
            - Sid: SourceAccountEncryptsCopies
              Effect: Allow
              Principal:
                AWS: !Sub
                  - "arn:${AWS::Partition}:iam::${Account}:root"
                  - Account: !Select [4, !Split [":", !Ref SourceRoleArn]]
              # With a bucket key, S3 also decrypts. The role still can't read a copy.
              Action: [kms:Encrypt, kms:GenerateDataKey, kms:Decrypt]
              Resource: "*"
              Condition:
                StringLike: {"aws:PrincipalArn": !Ref SourceRoleArn}
                StringEquals: {"kms:ViaService": !Sub "s3.${AWS::Region}.amazonaws.com"}
            - !Ref AWS::NoValue
          - !If
            - HasAdministrators
            - Sid: OnlyAdministratorsDisableTheKey
              Effect: Deny
              Principal: {AWS: "*"}
              Action: [kms:ScheduleKeyDeletion, kms:DisableKey, kms:PutKeyPolicy]
              Resource: "*"
              Condition:
                StringNotLike:
                  aws:PrincipalArn: !Split [",", !Sub "${AdministratorArns},arn:${AWS::Partition}:iam::${AWS::AccountId}:root"]
            - !Ref AWS::NoValue

Outputs:
  ReplicaBucketArn:
    Description: Set this as ReplicaBucketArn of the main stack.
    Value: !GetAtt Bucket.Arn
  ReplicaKeyArn:
    Description: Set this as ReplicaKeyArn of the main stack.
    Value: !GetAtt Key.Arn
