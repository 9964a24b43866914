name: Bug report
description: Report something that doesn't work.
body:
  - type: markdown
    attributes:
      value: |
        **This report is public. Never paste unseal keys, recovery keys, tokens, AWS keys, `secret.json` or a snapshot.**
        If the bug could expose secrets, follow SECURITY.md instead.
  - type: textarea
    id: what
    attributes:
      label: What did you do, and what happened?
      description: Include the command or event, the error message, and what you expected.
    validations:
      required: true
  - type: input
    id: versions
    attributes:
      label: Versions
      description: The output of `vault-snapshot --version`, the version of Vault or OpenBao, and the type of its seal.
    validations:
      required: true
  - type: checkboxes
    id: no-secrets
    attributes:
      label: Secrets
      options:
        - label: This report contains no keys, tokens or snapshots of a real cluster.
          required: true
