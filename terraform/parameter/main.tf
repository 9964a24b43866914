# Checks one stack parameter against its declaration in template.yaml.
#
# This is a module, because a single check of all parameters would wait until the apply if any of their values is unknown.

variable "name" {
  type = string
}

variable "declaration" {
  description = "The parameter's entry in the template."
  type        = any
}

variable "value" {
  description = "The configured value, or null."
  type        = string
}

locals {
  default        = try(tostring(var.declaration.Default), null)
  allowed_values = try([for allowed in var.declaration.AllowedValues : tostring(allowed)], [])
  pattern        = try(var.declaration.AllowedPattern, ".*")
  is_number      = var.declaration.Type == "Number"

  value = var.value != null ? var.value : local.default

  # The limits apply to a number's value, and to a string's length.
  size    = try(local.is_number ? tonumber(local.value) : length(local.value), null)
  minimum = try(var.declaration.MinValue, var.declaration.MinLength, local.size)
  maximum = try(var.declaration.MaxValue, var.declaration.MaxLength, local.size)

  is_allowed = alltrue([
    can(regex("^(?:${local.pattern})$", local.value)),
    try(length(local.allowed_values) == 0 || contains(local.allowed_values, local.value), false),
    try(local.minimum <= local.size && local.size <= local.maximum, false),
  ])

  advice = try(
    var.declaration.ConstraintDescription,
    "Use one of ${join(", ", var.declaration.AllowedValues)}.",
    "Use a number from ${var.declaration.MinValue} to ${var.declaration.MaxValue}.",
    "Use a value that matches ${local.pattern}",
  )
}

# Terraform would hide a message that contains a sensitive value, so these never show the value.
output "value" {
  description = "The configured value, or else the template's default."
  value       = local.value

  precondition {
    condition     = local.value != null
    error_message = "Add ${var.name} to parameters."
  }

  precondition {
    condition     = local.value != "" || local.default == ""
    error_message = "The parameter ${var.name} can't be empty. ${local.default == null ? "Set a value." : "Set a value, or use null for the default, ${local.default}."}"
  }

  precondition {
    condition     = local.value == null || local.value == "" || local.is_allowed
    error_message = "The parameter ${var.name} is invalid. ${local.advice}"
  }
}
