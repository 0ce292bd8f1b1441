name: Cache
description: Keeps Maven's downloads, the test servers and the jars of earlier releases between runs.

runs:
  using: composite
  steps:
    - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: |
          ~/.m2/repository/*/*
          !~/.m2/repository/com/babelqueue
          ~/.cache/babelqueue
        # A virtual environment works only with the Python that made it.
        key: ${{ github.job }}-${{ env.pythonLocation }}-${{ env.SUITE }}-${{ hashFiles('**/pom.xml', '.ci/install-servers', '**/install-moto', '**/install-field', 'docs/site/requirements.txt', 'conformance/compatibility/released-commits') }}
        restore-keys: ${{ github.job }}-${{ env.pythonLocation }}-
