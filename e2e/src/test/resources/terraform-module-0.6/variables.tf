variable "name" {
  description = "The name of the CloudFormation stack, and the path of the Vault auth mount. Changing it replaces the stack, which then starts a new, empty bucket."
  type        = string
  nullable    = false

  validation {
    condition     = can(regex("^[A-Za-z][A-Za-z0-9-]{0,127}$", var.name))
    error_message = "The name must start with a letter, and have at most 128 letters, digits and dashes."
  }
}

variable "parameters" {
  description = "The parameters of template.yaml, as listed in docs/reference/configuration.md. Set at least ClusterName, VaultAddr, and AlarmEmail or AlarmTopicArn."
  type        = map(string)
  nullable    = false
}

variable "create_login" {
  description = "Whether to create the function's Vault policy, aws auth mount, role and secret. If false, set CredentialsSecretArn in parameters to your own secret."
  type        = bool
  default     = true
  nullable    = false
}

variable "secret_settings" {
  description = "Connection settings for the created secret: ca_cert, tls_server_name and allowed_hosts. See docs/reference/secret.md."
  type        = map(string)
  default     = {}
  nullable    = false

  # An object type would silently drop a misspelled key.
  validation {
    condition     = length(setsubtract(keys(var.secret_settings), ["ca_cert", "tls_server_name", "allowed_hosts"])) == 0
    error_message = "Only ca_cert, tls_server_name and allowed_hosts are allowed, because these values are stored in the state. For credentials, client keys or gateway headers, set create_login = false and use your own secret."
  }

  validation {
    condition     = length(regexall("PRIVATE KEY", jsonencode(var.secret_settings))) == 0
    error_message = "A value contains a private key, which would be stored in the state. Set ca_cert to the CA's certificates only."
  }

  # The plan hides the secret's value, so nobody would notice a file name there.
  validation {
    condition     = can(regex("BEGIN CERTIFICATE", lookup(var.secret_settings, "ca_cert", "BEGIN CERTIFICATE")))
    error_message = "The ca_cert must be the certificates in PEM format, not a file name. Use file(\"vault-ca.pem\")."
  }
}

variable "sts_endpoint" {
  description = "The URL at which Vault verifies the function's logins with AWS STS, such as a VPC endpoint in the stack's Region. Defaults to the Region's STS endpoint."
  type        = string
  default     = null

  # Anyone who can forge this endpoint's responses can log in as the function.
  validation {
    condition     = var.sts_endpoint == null || can(regex("^(https://.+|http://127\\.0\\.0\\.1:[0-9]+/?)$", var.sts_endpoint))
    error_message = "The STS endpoint must start with https://."
  }
}

variable "cloudformation_role_arn" {
  description = "The service role with which CloudFormation deploys the stack. By default, it uses your credentials."
  type        = string
  default     = null
}

variable "tags" {
  description = "Tags for the stack, the secret and the package bucket. CloudFormation passes them on to the stack's resources."
  type        = map(string)
  default     = {}
  nullable    = false
}
