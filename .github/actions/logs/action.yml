name: Keep the logs
description: Uploads Maven's log, the test reports, and the output of workers and servers.

inputs:
  name:
    description: The artifact's name, unique within the run.
    required: true

runs:
  using: composite
  steps:
    - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
      with:
        name: ${{ inputs.name }}
        retention-days: 14
        path: |
          target/*.log
          target/costs.tsv
          **/target/*-reports
          **/target/process-logs
