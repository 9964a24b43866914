# One team's engines, application and developer.

terraform {
  required_providers {
    vault = { source = "registry.terraform.io/hashicorp/vault" }
  }
}

variable "name" { type = string }
variable "approle" { type = object({ path = string, accessor = string }) }
variable "userpass" { type = object({ path = string, accessor = string }) }
variable "jwt_accessor" { type = string }
variable "root_ca" { type = object({ backend = string, issuer_id = string }) }
variable "database" { type = object({ backend = string, name = string }) }
variable "mfa_method" { type = string }
variable "token_ttl" { type = number }
variable "domain" { type = string }
variable "capabilities" { type = list(string) }

output "group_id" {
  value = vault_identity_group.team.id
}

resource "vault_mount" "kv" {
  path    = "${var.name}-kv"
  type    = "kv"
  options = { version = "2" }
}

resource "vault_kv_secret_backend_v2" "kv" {
  mount        = vault_mount.kv.path
  max_versions = var.token_ttl / 60
}

resource "vault_kv_secret_v2" "config" {
  mount     = vault_kv_secret_backend_v2.kv.mount
  name      = "config"
  data_json = jsonencode({ domain = var.domain })
  custom_metadata {
    data = { owner = var.name }
  }
}

resource "vault_mount" "transit" {
  path = "${var.name}-transit"
  type = "transit"
}

resource "vault_transit_secret_backend_key" "data" {
  backend          = vault_mount.transit.path
  name             = "data"
  deletion_allowed = true
}

resource "vault_mount" "pki" {
  path                  = "${var.name}-pki"
  type                  = "pki"
  max_lease_ttl_seconds = 31536000
}

resource "vault_pki_secret_backend_intermediate_cert_request" "ca" {
  backend     = vault_mount.pki.path
  type        = "internal"
  common_name = var.name
  key_type    = "ec"
  key_bits    = 256
}

resource "vault_pki_secret_backend_root_sign_intermediate" "ca" {
  backend     = var.root_ca.backend
  issuer_ref  = var.root_ca.issuer_id
  csr         = vault_pki_secret_backend_intermediate_cert_request.ca.csr
  common_name = var.name
  ttl         = "8000h"
}

resource "vault_pki_secret_backend_intermediate_set_signed" "ca" {
  backend     = vault_mount.pki.path
  certificate = vault_pki_secret_backend_root_sign_intermediate.ca.certificate
}

resource "vault_pki_secret_backend_issuer" "ca" {
  backend     = vault_mount.pki.path
  issuer_ref  = vault_pki_secret_backend_intermediate_set_signed.ca.imported_issuers[0]
  issuer_name = var.name
}

resource "vault_pki_secret_backend_role" "servers" {
  backend          = vault_mount.pki.path
  name             = "servers"
  issuer_ref       = vault_pki_secret_backend_issuer.ca.issuer_id
  allowed_domains  = [var.domain]
  allow_subdomains = true
  key_type         = "ec"
  key_bits         = 256
  ttl              = var.token_ttl
}

resource "vault_mount" "ssh" {
  path = "${var.name}-ssh"
  type = "ssh"
}

resource "vault_ssh_secret_backend_ca" "ca" {
  backend              = vault_mount.ssh.path
  generate_signing_key = true
  key_type             = "ssh-ed25519"
}

resource "vault_ssh_secret_backend_role" "users" {
  backend                 = vault_ssh_secret_backend_ca.ca.backend
  name                    = "users"
  key_type                = "ca"
  allow_user_certificates = true
  allowed_users           = "*"
  default_extensions      = { "login@${var.domain}" = "" }
}

resource "vault_database_secret_backend_role" "reader" {
  backend             = var.database.backend
  db_name             = var.database.name
  name                = var.name
  default_ttl         = var.token_ttl
  creation_statements = ["CREATE ROLE \"{{name}}\" WITH LOGIN PASSWORD '{{password}}';"]
}

resource "vault_database_secret_backend_static_role" "owner" {
  backend         = var.database.backend
  db_name         = var.database.name
  name            = "${var.name}-owner"
  username        = var.name
  rotation_period = 86400
}

resource "vault_policy" "team" {
  name   = var.name
  policy = <<-EOT
    path "${vault_mount.kv.path}/data/*" { capabilities = ${jsonencode(var.capabilities)} }
    path "${vault_mount.transit.path}/decrypt/data" { capabilities = ["update"] }
    path "identity/oidc/token/${var.name}" { capabilities = ["read"] }
  EOT
}

resource "vault_policy" "group_folder" {
  name   = "${var.name}-folder"
  policy = <<-EOT
    path "homes/{{identity.groups.ids.${vault_identity_group.team.id}.name}}/*" {
      capabilities = ["create", "read", "update"]
    }
  EOT
}

resource "vault_approle_auth_backend_role" "app" {
  backend        = var.approle.path
  role_name      = var.name
  token_ttl      = var.token_ttl
  token_policies = [vault_policy.group_folder.name]
}

resource "vault_approle_auth_backend_role_secret_id" "app" {
  backend   = var.approle.path
  role_name = vault_approle_auth_backend_role.app.role_name
  secret_id = "secret-of-${var.name}"
}

resource "vault_identity_entity" "app" {
  name     = "${var.name}-app"
  metadata = { domain = var.domain }
}

resource "vault_identity_entity_alias" "app" {
  name           = vault_approle_auth_backend_role.app.role_id
  mount_accessor = var.approle.accessor
  canonical_id   = vault_identity_entity.app.id
}

resource "vault_generic_endpoint" "developer" {
  path                 = "auth/${var.userpass.path}/users/${var.name}"
  ignore_absent_fields = true
  data_json            = jsonencode({ password = "secret", token_ttl = var.token_ttl })
}

resource "vault_identity_entity" "developer" {
  name = "${var.name}-developer"
}

resource "vault_identity_entity_alias" "developer" {
  name           = var.name
  mount_accessor = var.userpass.accessor
  canonical_id   = vault_identity_entity.developer.id
}

resource "vault_identity_group" "team" {
  name              = var.name
  policies          = [vault_policy.team.name]
  member_entity_ids = [vault_identity_entity.app.id, vault_identity_entity.developer.id]
}

resource "vault_identity_group" "pipelines" {
  name = "${var.name}-pipelines"
  type = "external"
}

resource "vault_identity_group_alias" "pipelines" {
  name           = var.name
  mount_accessor = var.jwt_accessor
  canonical_id   = vault_identity_group.pipelines.id
}

resource "vault_identity_group" "people" {
  name              = "${var.name}-people"
  member_entity_ids = [vault_identity_entity.developer.id]
}

resource "vault_identity_mfa_login_enforcement" "people" {
  name               = var.name
  mfa_method_ids     = [var.mfa_method]
  identity_group_ids = [vault_identity_group.people.id]
}

resource "vault_identity_oidc_key" "team" {
  name               = var.name
  allowed_client_ids = ["*"]
}

resource "vault_identity_oidc_role" "team" {
  name = var.name
  key  = vault_identity_oidc_key.team.name
  ttl  = var.token_ttl
}

resource "vault_identity_oidc_assignment" "team" {
  name       = var.name
  entity_ids = [vault_identity_entity.developer.id]
  group_ids  = [vault_identity_group.team.id]
}

resource "vault_identity_oidc_client" "web" {
  name          = var.name
  key           = vault_identity_oidc_key.team.name
  assignments   = [vault_identity_oidc_assignment.team.name]
  redirect_uris = ["https://${var.name}.${var.domain}/callback"]
  id_token_ttl  = var.token_ttl
}

resource "vault_identity_oidc_scope" "groups" {
  name     = var.name
  template = "{\"groups\":{{identity.entity.groups.names}}}"
}

resource "vault_identity_oidc_provider" "team" {
  name               = var.name
  allowed_client_ids = [vault_identity_oidc_client.web.client_id]
  scopes_supported   = [vault_identity_oidc_scope.groups.name]
}
