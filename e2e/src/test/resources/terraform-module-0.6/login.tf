# Lets the function log in to Vault with its IAM role, so that no credential enters the state.

locals {
  login_count = var.create_login ? 1 : 0
  region      = data.aws_region.current.region
  vault_role  = "snapshot"
}

data "aws_region" "current" {}

data "aws_partition" "current" {}

resource "aws_secretsmanager_secret" "login" {
  # checkov:skip=CKV_AWS_149:The secret contains no credential, and Secrets Manager encrypts it with its own key.
  # checkov:skip=CKV2_AWS_57:The secret contains no credential to rotate.
  count = local.login_count

  # A deleted secret keeps its name for 30 days.
  name_prefix = "${var.name}-"
  description = "Tells the backup function of the stack ${var.name} how to log in to Vault."
  tags        = var.tags
}

resource "aws_secretsmanager_secret_version" "login" {
  count = local.login_count

  secret_id = aws_secretsmanager_secret.login[0].arn
  secret_string = jsonencode(merge(var.secret_settings, {
    method     = "aws"
    mount      = var.name
    role       = local.vault_role
    sts_region = local.region
  }))
}

# The mount is dedicated, because destroy disables it, and its STS settings apply to all of its clients.
resource "vault_auth_backend" "this" {
  count = local.login_count

  type        = "aws"
  path        = var.name
  description = "Logins of the backup function of the stack ${var.name}"
}

resource "vault_aws_auth_backend_client" "this" {
  count = local.login_count

  backend      = vault_auth_backend.this[0].path
  sts_region   = local.region
  sts_endpoint = coalesce(var.sts_endpoint, "https://sts.${local.region}.${data.aws_partition.current.dns_suffix}")
}

resource "vault_policy" "this" {
  count = local.login_count

  # The provider would overwrite an existing policy, so the mount's accessor makes the name unique. Vault lowercases it.
  name = lower("${var.name}-${vault_auth_backend.this[0].accessor}")

  policy = <<-EOT
    path "sys/storage/raft/snapshot" { capabilities = ["read"] }
    path "sys/capabilities-self" { capabilities = ["update"] }
    path "auth/token/revoke-self" { capabilities = ["update"] }
  EOT
}

resource "vault_aws_auth_backend_role" "this" {
  count = local.login_count

  backend                  = vault_aws_auth_backend_client.this[0].backend
  role                     = local.vault_role
  auth_type                = "iam"
  bound_iam_principal_arns = [aws_cloudformation_stack.this.outputs.FunctionRoleArn]
  token_policies           = [vault_policy.this[0].name]
  token_no_default_policy  = true
  token_ttl                = 1800

  # To resolve the role's unique ID, Vault would need AWS credentials of its own.
  resolve_aws_unique_ids = false
}
