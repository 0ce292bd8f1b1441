name: Keep the logs
description: Uploads Maven's log, the test reports, and the output of workers and servers.

inputs:
  name:
    description: The artifact's name, unique within the run.
    required: true

runs:
  using: composite
  steps:
    - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
      with:
        name: ${{ inputs.name }}
        retention-days: 14
        path: |
          target/*.log
          target/costs.tsv
          **/target/*-reports
          **/target/process-logs
