locals {
  stack_outputs = aws_cloudformation_stack.this.outputs
}

output "bucket_name" {
  description = "The bucket that stores the snapshots. It remains after destroy."
  value       = local.stack_outputs.BucketName
}

output "kms_key_arn" {
  description = "The KMS key that is required to read the snapshots. It remains after destroy. Null if the stack neither created a key nor was given one in EncryptionKey."
  value       = try(local.stack_outputs.KeyArn, regex("^arn:.*", var.parameters.EncryptionKey), null)
}

output "function_name" {
  description = "The Lambda function that takes backups."
  value       = local.stack_outputs.SnapshotFunction
}

output "function_role_arn" {
  description = "The function's IAM role, for a Vault role or key policy of your own."
  value       = local.stack_outputs.FunctionRoleArn
}

output "stack_outputs" {
  description = "All outputs of the stack, including LifecycleRules, BucketPolicy and KeyPolicy for an existing bucket."
  value       = local.stack_outputs
}
