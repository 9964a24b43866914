# Uploads the function's deployment package. This bucket never contains snapshots.

locals {
  package    = "${path.module}/../function.zip"
  in_archive = fileexists(local.package) && local.template != ""
}

resource "aws_s3_bucket" "package" {
  # checkov:skip=CKV_AWS_18:The bucket only contains the published function, so access logs would add nothing.
  # checkov:skip=CKV_AWS_144:Lambda only reads packages in its own Region.
  # checkov:skip=CKV_AWS_145:The package contains no secrets, and S3 encrypts it with its own key.
  # checkov:skip=CKV2_AWS_61:Old versions must not expire, because CloudFormation needs them for a rollback.
  # checkov:skip=CKV2_AWS_62:Nothing reacts to an upload.
  bucket_prefix = "vault-snapshot-package-"
  force_destroy = true
  tags          = var.tags

  lifecycle {
    precondition {
      condition     = local.in_archive
      error_message = "function.zip or template.yaml is missing next to the module's directory. A git source has no built function, so use a release archive: either a relative path such as ./vault-snapshot-VERSION/terraform, or the archive's URL followed by //vault-snapshot-VERSION/terraform. See docs/setup/terraform.md."
    }
  }
}

resource "aws_s3_bucket_public_access_block" "package" {
  bucket                  = aws_s3_bucket.package.id
  block_public_acls       = true
  block_public_policy     = true
  ignore_public_acls      = true
  restrict_public_buckets = true
}

resource "aws_s3_bucket_policy" "package" {
  bucket = aws_s3_bucket.package.id
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Sid       = "RequireTls"
      Effect    = "Deny"
      Principal = "*"
      Action    = "s3:*"
      Resource  = [aws_s3_bucket.package.arn, "${aws_s3_bucket.package.arn}/*"]
      Condition = { Bool = { "aws:SecureTransport" = "false" } }
    }]
  })

  # S3 can reject concurrent changes to a bucket's settings.
  depends_on = [aws_s3_bucket_public_access_block.package]
}

# CloudFormation needs the previous package to roll back an update.
resource "aws_s3_bucket_versioning" "package" {
  bucket = aws_s3_bucket.package.id

  versioning_configuration {
    status = "Enabled"
  }

  depends_on = [aws_s3_bucket_policy.package]
}

resource "aws_s3_object" "package" {
  # Waits for versioning, or the object would get no version ID.
  bucket      = aws_s3_bucket_versioning.package.bucket
  key         = "function.zip"
  source      = local.package
  source_hash = local.in_archive ? filesha256(local.package) : null

  # S3 allows only ten tags on an object, and the provider's default_tags can be more.
  override_provider {
    default_tags {
      tags = {}
    }
  }
}
