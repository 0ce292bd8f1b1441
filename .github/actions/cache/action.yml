name: Cache
description: Keeps Maven's downloads, the test servers and the jars of earlier releases between runs.

runs:
  using: composite
  steps:
    - uses: actions/cache@0057852bfaa89a56745cba8c7296529d2fc39830 # v4.3.0
      with:
        path: |
          ~/.m2/repository/*/*
          !~/.m2/repository/com/babelqueue
          ~/.cache/babelqueue
        key: ${{ github.job }}-${{ env.SUITE }}-${{ hashFiles('**/pom.xml', '.ci/install-servers', '**/install-moto', '**/install-field', 'docs/site/requirements.txt', 'conformance/compatibility/released-commits') }}
        restore-keys: ${{ github.job }}-
