# Deploys template.yaml, which defines the functions, the snapshot bucket and the alarms.

locals {
  # Outside a release archive, the file can be missing. The precondition in package.tf explains that.
  template = replace(try(file("${path.module}/../template.yaml"), ""), "\r\n", "\n")

  # yamldecode rejects CloudFormation's tags, such as !Ref, but this section has none.
  template_parameters = try(yamldecode(regex("(?s)\nParameters:\n(.*?)\n[A-Z]", local.template)[0]), {})
  required_parameters = [for name, parameter in local.template_parameters : name if !can(parameter.Default)]
  unknown_parameters  = setsubtract(keys(var.parameters), keys(local.template_parameters))
  missing_parameters  = setsubtract(local.required_parameters, concat(keys(var.parameters), ["CredentialsSecretArn"]))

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

  parameters = merge(
    var.parameters,
    { for version in aws_secretsmanager_secret_version.login : "CredentialsSecretArn" => version.secret_id },
  )

  lifecycle {
    precondition {
      condition     = length(local.unknown_parameters) == 0
      error_message = "The template has no parameter ${join(", ", local.unknown_parameters)}. Its parameters are ${join(", ", keys(local.template_parameters))}."
    }

    precondition {
      condition     = length(local.missing_parameters) == 0
      error_message = "Add ${join(" and ", local.missing_parameters)} to parameters."
    }

    precondition {
      condition     = var.create_login != contains(keys(var.parameters), "CredentialsSecretArn")
      error_message = "To use your own secret, set both create_login = false and CredentialsSecretArn in parameters. To let the module create the secret, set neither."
    }

    precondition {
      condition     = var.create_login || (length(var.secret_settings) == 0 && var.sts_endpoint == null)
      error_message = "With create_login = false, secret_settings and sts_endpoint have no effect. Remove them, and put the settings in your own secret."
    }

    precondition {
      condition     = local.template_bytes <= 51200
      error_message = "template.yaml is too large for CloudFormation's limit of 51,200 bytes. Shorten it by ${ceil(local.template_bytes - 51200)} bytes, or use the file from the release archive."
    }
  }
}
