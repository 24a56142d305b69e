name: Bug report
description: Something does not work as the manual says
labels: [bug]
body:
  - type: markdown
    attributes:
      value: For a vulnerability, follow SECURITY.md instead. docs/reference/troubleshooting.md explains the common error messages.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Include the whole message of the failed test.
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: How can it be reproduced?
      description: The fixture, the test, and any settings from armadillo.json or ARMADILLO_ variables.
    validations:
      required: true
  - type: textarea
    id: bundle
    attributes:
      label: Failure bundle
      description: >-
        Attach the .failure.zip that the output of the failed test names, and for the sweep of a suite also sweep-report.html. Known secrets
        are masked, but both contain logs and test data, so look through them first.
  - type: input
    id: versions
    attributes:
      label: Versions
      description: The library's version or commit, the test framework, the servers, and the operating system.
    validations:
      required: true
