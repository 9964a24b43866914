# Deploys template.yaml, which defines the functions, the snapshot bucket and the alarms.

locals {
  # Outside a release archive, the file can be missing. The precondition in package.tf explains that.
  template_file = replace(try(file("${path.module}/../template.yaml"), ""), "\r\n", "\n")

  # Comments count toward CloudFormation's size limit.
  template = replace(local.template_file, "/(?m)^ *#.*\n/", "")

  # length counts characters, not bytes. The package's location is unknown during the first plan, so 400 bytes are reserved for it.
  template_bytes = length(base64encode(local.template)) * 3 / 4 + 400

  code_uri = jsonencode({
    Bucket  = aws_s3_object.package.bucket
    Key     = aws_s3_object.package.key
    Version = aws_s3_object.package.version_id
  })
}

# Don't refer to a Vault resource here, or -target would fail while Vault is sealed.
resource "aws_cloudformation_stack" "this" {
  # checkov:skip=CKV_AWS_124:Terraform reports the result of a deployment, and the stack's events would page people.
  name         = var.name
  capabilities = ["CAPABILITY_IAM", "CAPABILITY_AUTO_EXPAND"]
  iam_role_arn = var.cloudformation_role_arn
  tags         = var.tags

  # With template_url, the plan after a rejected update would no longer show the update.
  template_body = replace(local.template, "/(?m)^( +CodeUri:) .*/", "$1 ${local.code_uri}")

  parameters = local.stack_parameters

  # Deleting a function in a VPC can take longer than the default of 30 minutes. A rollback or an update can delete one too.
  timeouts {
    create = "2h"
    update = "2h"
    delete = "2h"
  }

  lifecycle {
    precondition {
      condition     = length(local.unknown_parameters) == 0
      error_message = "The template has no parameter ${join(", ", local.unknown_parameters)}. Its parameters are ${join(", ", keys(local.declarations))}."
    }

    # The next four repeat the template's Rules, which yamldecode can't read.
    precondition {
      condition     = local.values.AlarmEmail != "" || local.values.AlarmTopicArn != ""
      error_message = "Set AlarmEmail or AlarmTopicArn. Otherwise you won't be alerted when backups stop."
    }

    precondition {
      condition     = (local.values.SubnetIds == "") == (local.values.SecurityGroupIds == "")
      error_message = "Set both SubnetIds and SecurityGroupIds, or neither."
    }

    precondition {
      condition     = local.values.ReplicaBucketArn == "" || local.values.ReplicaKeyArn != "" || local.values.EncryptionKey == "sse-s3"
      error_message = "ReplicaBucketArn needs ReplicaKeyArn, unless EncryptionKey is sse-s3."
    }

    precondition {
      condition     = local.values.ExistingBucketName == "" || (local.values.ReplicaBucketArn == "" && local.values.ObjectLockMode == "none")
      error_message = "The stack can't configure replication or Object Lock on an existing bucket. Configure them yourself."
    }

    precondition {
      condition     = !var.create_login || local.configured.CredentialsSecretArn == null
      error_message = "To use your own secret, set both create_login = false and CredentialsSecretArn in parameters. To let the module create the secret, set neither."
    }

    precondition {
      condition     = var.create_login || (length(local.secret_settings) == 0 && var.sts_endpoint == null)
      error_message = "With create_login = false, secret_settings and sts_endpoint have no effect. Remove them, and put the settings in your own secret."
    }

    precondition {
      condition     = local.template_bytes <= 51200
      error_message = "template.yaml is too large for CloudFormation's limit of 51,200 bytes. Shorten it by ${ceil(local.template_bytes - 51200)} bytes, or use the file from the release archive."
    }
  }
}
