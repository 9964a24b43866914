"""Checks the deployed templates with the validator of the CloudFormation team. The linters' Python runs this script."""

import json
import os
import pathlib
import sys

from cloudformation_validate import (CelEngine, PseudoParameterOverrides, RuleFilterConfig, Severity, TemplateContent,
                                     ValidateConfig)
from samtranslator.parser.parser import Parser
from samtranslator.translator.translator import Translator
from samtranslator.yaml_helper import yaml_parse

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
REGION = "eu-central-1"
KEY = f"arn:aws:kms:{REGION}:123456789012:key/01234567-89ab-cdef-0123-456789abcdef"
REQUIRED = {
    "ClusterName": "production",
    "VaultAddr": "https://vault.example.com:8200",
    "CredentialsSecretArn": f"arn:aws:secretsmanager:{REGION}:123456789012:secret:vault-snapshot-AbCdEf",
    "AlarmEmail": "you@example.com",
}
# Together, these stacks contain both branches of each condition.
STACKS = {
    "defaults": {},
    "private network": {"SubnetIds": "subnet-0123456789abcdef0,subnet-0fedcba9876543210",
                        "SecurityGroupIds": "sg-0123456789abcdef0"},
    "existing bucket": {"ExistingBucketName": "our-snapshots", "AdministratorArns": "arn:aws:iam::123456789012:role/admin"},
    "all protections": {"ObjectLockMode": "GOVERNANCE", "EncryptionKey": KEY, "ReplicaBucketArn": "arn:aws:s3:::replica",
                        "ReplicaKeyArn": KEY, "AdministratorArns": "arn:aws:iam::123456789012:role/admin",
                        "PermissionsBoundaryArn": "arn:aws:iam::123456789012:policy/boundary", "RestoreTestDays": "7"},
    "no KMS key": {"EncryptionKey": "sse-s3", "Schedule": "none", "AlarmEmail": "", "TimeoutMinutes": "30",
                   "AlarmTopicArn": f"arn:aws:sns:{REGION}:123456789012:alarms"},
}
IGNORED = [
    "W2001",  # Reports parameters that only another stack uses.
    "W7001",  # Reports mappings that only another stack uses.
    "W2509",  # Takes the secret's ARN for a password.
    "E3717",  # Limits a function's timeout to 900 s. Lambda's API allows 1,800 s.
]
NO_VALUE = {"Ref": "AWS::NoValue"}


def main():
    # The transform derives the ARNs' partition from the Region.
    os.environ["AWS_DEFAULT_REGION"] = REGION
    engine = CelEngine()
    findings = [finding for file in ("template.yaml", "replica.yaml") for stack in STACKS
                for finding in check(engine, file, stack)]
    print("\n".join(findings))
    return 1 if findings else 0


def check(engine, file, stack):
    # The transform accepts only code that was uploaded.
    template = yaml_parse((ROOT / file).read_text().replace("CodeUri: .\n", "CodeUri: s3://bucket/function.zip\n"))
    given = {name: value for name, value in {**REQUIRED, **STACKS[stack]}.items() if name in template["Parameters"]}
    if "Transform" in template:
        template = Translator({}, Parser()).translate(template, given)
    defaults = {name: parameter.get("Default") for name, parameter in template["Parameters"].items()}
    deployed = Conditions(template.pop("Conditions"), {"AWS::Partition": "aws", **defaults, **given}).apply(template)
    config = ValidateConfig(parameter_overrides=given, exclude=RuleFilterConfig(ids=IGNORED), severity_level=Severity.WARN,
                            pseudo_parameter_overrides=PseudoParameterOverrides(region=REGION))
    report = engine.validate_template(TemplateContent(json.dumps(deployed)), config)
    for problem in report.diagnostics:
        place = problem.entity.logical_id if problem.entity else "the template"
        yield f"{file} with {stack}: {problem.rule_id} in {place}: {problem.message}"


class Conditions:
    """Removes what a stack doesn't contain, because the validator also checks the unused branches."""

    def __init__(self, conditions, parameters):
        self.conditions = conditions
        self.parameters = parameters

    def apply(self, node):
        if isinstance(node, list):
            return [item for item in map(self.apply, node) if item != NO_VALUE]
        if not isinstance(node, dict):
            return node
        if "Fn::If" in node:
            condition, value, alternative = node["Fn::If"]
            return self.apply(value if self.holds(condition) else alternative)
        members = {name: self.apply(member) for name, member in node.items()
                   if self.exists(member) and not names_condition(name, member)}
        return {name: member for name, member in members.items() if member != NO_VALUE}

    def exists(self, member):
        return not isinstance(member, dict) or all(
            self.holds(value) for name, value in member.items() if names_condition(name, value))

    def holds(self, condition):
        if isinstance(condition, str):
            condition = self.conditions[condition]
        (function, argument), = condition.items()
        match function:
            case "Condition":
                return self.holds(argument)
            case "Fn::Not":
                return not self.holds(argument[0])
            case "Fn::And":
                return all(map(self.holds, argument))
            case "Fn::Or":
                return any(map(self.holds, argument))
            case "Fn::Equals":
                first, second = (self.parameters[value["Ref"]] if isinstance(value, dict) else value for value in argument)
                return first == second
        raise ValueError(f"Unknown condition function {function}")


def names_condition(name, value):
    """Returns whether a resource or output has this condition. In a policy, Condition is a map."""
    return name == "Condition" and isinstance(value, str)


if __name__ == "__main__":
    sys.exit(main())
