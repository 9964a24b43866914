locals {
  stack_outputs = aws_cloudformation_stack.this.outputs

  current_outputs = {
    bucket_name       = local.stack_outputs.BucketName
    kms_key_arn       = try(local.stack_outputs.KeyArn, regex("^arn:.*", local.values.EncryptionKey), "")
    function_name     = local.stack_outputs.SnapshotFunction
    function_role_arn = local.stack_outputs.FunctionRoleArn
  }

  parameters_that_change = {
    bucket_name       = ["ExistingBucketName"]
    kms_key_arn       = ["ExistingBucketName", "EncryptionKey"]
    function_name     = []
    function_role_arn = []
  }
}

# Any update makes all of a stack's outputs unknown in the plan, which would replace the resources that refer to them.
resource "terraform_data" "output" {
  for_each = local.parameters_that_change

  input            = local.current_outputs[each.key]
  triggers_replace = [aws_cloudformation_stack.this.id, [for name in each.value : local.values[name]]]

  lifecycle {
    ignore_changes = [input]

    postcondition {
      condition     = self.output == local.current_outputs[each.key]
      error_message = "The output ${each.key} no longer matches the stack. To update it, apply with -replace='MODULE.terraform_data.output[\"${each.key}\"]', where MODULE is this module's address, such as module.backup."
    }
  }
}

output "bucket_name" {
  description = "The bucket that stores the snapshots. It remains after destroy."
  value       = terraform_data.output["bucket_name"].output
}

output "kms_key_arn" {
  description = "The KMS key that is required to read the snapshots. It remains after destroy. Null if the stack neither created a key nor was given one in EncryptionKey."
  value       = one(compact([terraform_data.output["kms_key_arn"].output]))
}

output "function_name" {
  description = "The Lambda function that takes backups."
  value       = terraform_data.output["function_name"].output
}

output "function_role_arn" {
  description = "The function's IAM role, for a Vault role or key policy of your own."
  value       = terraform_data.output["function_role_arn"].output
}

output "stack_outputs" {
  description = "All outputs of the stack, including LifecycleRules, BucketPolicy and KeyPolicy for an existing bucket. Unknown in every plan that updates the stack."
  value       = local.stack_outputs
}
