# What a platform team keeps in Terraform. TerraformIT damages it, and lets the plan judge the undo.

terraform {
  required_providers {
    vault = { source = "registry.terraform.io/hashicorp/vault" }
  }
}

provider "vault" {
  skip_child_token = true
}

variable "database_url" { type = string }
variable "database_password" { type = string }

# OpenBao takes audit devices only from its configuration file.
variable "has_audit_device" { type = bool }

variable "teams" {
  type    = list(string)
  default = ["pay", "shop"]
}

variable "token_ttl" {
  type    = number
  default = 3600
}

variable "domain" {
  type    = string
  default = "example.com"
}

variable "capabilities" {
  type    = list(string)
  default = ["read"]
}

module "team" {
  source       = "./team"
  for_each     = toset(var.teams)
  name         = each.key
  approle      = vault_auth_backend.approle
  userpass     = vault_auth_backend.userpass
  jwt_accessor = vault_jwt_auth_backend.ci.accessor
  root_ca      = vault_pki_secret_backend_root_cert.root
  database     = vault_database_secret_backend_connection.main
  mfa_method   = vault_identity_mfa_totp.app.method_id
  token_ttl    = var.token_ttl
  domain       = var.domain
  capabilities = var.capabilities
}

resource "vault_auth_backend" "approle" {
  type = "approle"
}

resource "vault_auth_backend" "userpass" {
  type = "userpass"
  tune {
    default_lease_ttl = "${var.token_ttl}s"
  }
}

resource "vault_auth_backend" "cert" {
  type = "cert"
}

resource "vault_cert_auth_backend_role" "servers" {
  backend        = vault_auth_backend.cert.path
  name           = "servers"
  certificate    = vault_pki_secret_backend_root_cert.root.certificate
  token_ttl      = var.token_ttl
  token_policies = [vault_policy.own_folder.name]
}

resource "vault_jwt_auth_backend" "ci" {
  path                   = "ci"
  jwt_validation_pubkeys = [trimspace(file("${path.module}/ci.pub"))]
}

resource "vault_jwt_auth_backend_role" "deploy" {
  backend         = vault_jwt_auth_backend.ci.path
  role_name       = "deploy"
  role_type       = "jwt"
  user_claim      = "sub"
  bound_audiences = [var.domain]
  bound_claims    = { branch = "main" }
}

resource "vault_token_auth_backend_role" "batch" {
  role_name        = "batch"
  allowed_policies = [vault_policy.own_folder.name]
  token_period     = var.token_ttl
}

resource "vault_mount" "homes" {
  path    = "homes"
  type    = "kv"
  options = { version = "1" }
}

resource "vault_policy" "own_folder" {
  name   = "own-folder"
  policy = <<-EOT
    path "homes/{{identity.entity.id}}/*" { capabilities = ["create", "read", "update"] }
    path "homes/{{identity.entity.aliases.${vault_auth_backend.userpass.accessor}.name}}/*" {
      capabilities = ["create", "read", "update"]
    }
  EOT
}

resource "vault_identity_group" "staff" {
  name             = "staff"
  policies         = [vault_policy.own_folder.name]
  member_group_ids = [for team in module.team : team.group_id]
}

resource "vault_identity_mfa_totp" "app" {
  issuer    = "example"
  algorithm = "SHA1"
}

resource "vault_identity_oidc" "server" {
  issuer = "https://vault.example.com"
}

resource "vault_password_policy" "long" {
  name   = "long"
  policy = <<-EOT
    length = 24
    rule "charset" { charset = "abcdefghijklmnopqrstuvwxyz0123456789" }
  EOT
}

resource "vault_quota_rate_limit" "logins" {
  name = "logins"
  path = "auth/${vault_auth_backend.approle.path}/"
  rate = var.token_ttl
}

resource "vault_audit" "file" {
  count   = var.has_audit_device ? 1 : 0
  type    = "file"
  options = { file_path = "discard" }
}

resource "vault_audit_request_header" "forwarded" {
  name = "x-forwarded-for"
}

resource "vault_raft_autopilot" "main" {
  max_trailing_logs = var.token_ttl
}

resource "vault_mount" "root_ca" {
  path                  = "root-ca"
  type                  = "pki"
  max_lease_ttl_seconds = 315360000
}

resource "vault_pki_secret_backend_root_cert" "root" {
  backend     = vault_mount.root_ca.path
  type        = "internal"
  common_name = "Example root"
  issuer_name = "root"
  key_type    = "ec"
  key_bits    = 256
  ttl         = "87000h"
}

resource "vault_pki_secret_backend_config_urls" "root" {
  backend              = vault_mount.root_ca.path
  issuing_certificates = ["https://vault.${var.domain}/v1/root-ca/ca"]
}

resource "vault_mount" "database" {
  path = "database"
  type = "database"
}

resource "vault_database_secret_backend_connection" "main" {
  backend       = vault_mount.database.path
  name          = "main"
  allowed_roles = ["*"]
  postgresql {
    connection_url = var.database_url
    username       = "postgres"
    password       = var.database_password
  }
}
