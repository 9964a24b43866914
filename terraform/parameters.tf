# Checks the stack's parameters during the plan, and prepares them for the AWS provider.

locals {
  # yamldecode rejects CloudFormation's tags, such as !Ref, but this section has none.
  declarations       = try(yamldecode(regex("(?s)\nParameters:\n(.*?)\n[A-Z]", local.template)[0]), {})
  unknown_parameters = setsubtract(keys(var.parameters), keys(local.declarations))

  # Unlike lookup and try, merge keeps a value known when another one is unknown.
  configured = merge({ for name in keys(local.declarations) : name => null }, var.parameters)
  values     = { for name, parameter in module.parameter : name => parameter.value }

  # The provider ignores a change to "", so empty values are omitted. It only reads back the parameters that it sent, so
  # defaults are included. Without them, the plan after a failed update wouldn't show a removed parameter again.
  # A sensitive condition would hide all parameters in the plan.
  stack_parameters = merge(
    { for name, value in local.values : name => value if try(nonsensitive(value != ""), value != "") },
    { for version in aws_secretsmanager_secret_version.login : "CredentialsSecretArn" => version.secret_id },
  )
}

module "parameter" {
  source   = "./parameter"
  for_each = toset([for name in keys(local.declarations) : name if name != "CredentialsSecretArn" || !var.create_login])

  name        = each.key
  declaration = local.declarations[each.key]
  value       = local.configured[each.key]
}
