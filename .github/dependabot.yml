version: 2
updates:
  # If a library of the archives changes, the tests print its new line for tools/requirements/libraries.txt.
  - package-ecosystem: maven
    directories: [/, /cli, /e2e, /parent]
    schedule:
      interval: monthly
    groups:
      maven:
        patterns: ["*"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
