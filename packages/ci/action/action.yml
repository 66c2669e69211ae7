name: Trial
description: Test a service against a simulated Kafka cluster with fault injection
inputs:
  args:
    description: >-
      The arguments of simrun try. Quotes group words, and nothing is expanded.
      The default is trial.yaml, or else the Compose file.
    default: ""
  collect:
    description: Instead of running a test, merge the results of the shards whose artifacts are in this folder.
    default: ""
  name:
    description: The name of the test and its artifact. It must be unique within a workflow run.
    default: trial
  working-directory:
    description: The directory in which the test runs.
    default: .
  simrun:
    description: The simrun binary to use instead of downloading the release.
    default: ""
outputs:
  status:
    description: The exit status of simrun try. 0 is a pass, 1 a failure, and any other one no verdict.
    value: ${{ steps.try.outputs.status }}
  artifacts:
    description: The folder with the report, its replay command, the timeline and the JUnit file.
    value: ${{ steps.try.outputs.artifacts }}
runs:
  using: composite
  steps:
    - id: try
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        INPUT_ARGS: ${{ inputs.args }}
        INPUT_COLLECT: ${{ inputs.collect }}
        INPUT_NAME: ${{ inputs.name }}
        INPUT_SIMRUN: ${{ inputs.simrun }}
      run: exec bash "$GITHUB_ACTION_PATH/try.sh"
    - if: always() && steps.try.outputs.artifacts != ''
      continue-on-error: ${{ inputs.collect != '' }} # several steps that collect may have the default name
      uses: actions/upload-artifact@v6
      with:
        name: ${{ inputs.name }}
        path: ${{ steps.try.outputs.artifacts }}
