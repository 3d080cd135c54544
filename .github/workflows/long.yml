name: Long tests

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    name: Sweeps, soak tests and rolling upgrade
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The compatibility checks build the commit of the last release.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # The tests that inject faults into real processes are skipped without root. HOME selects Git's configuration,
      # and user.home selects the cached Maven repository.
      - name: Run all tests and the rolling upgrade as root
        run: |
          git config --global --add safe.directory '*'
          sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" "HOME=$HOME" "MAVEN_OPTS=-Duser.home=$HOME" CI=true \
            bash .ci/run -Plong
      - name: Return the reports and the Maven repository to the runner's user
        if: always()
        run: sudo chown -R "$(id -u):$(id -g)" . "$HOME/.m2"
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: long-test-reports
          path: |
            **/target/surefire-reports
            engine-io/system-tests/target/upgrade-*
            !engine-io/system-tests/target/upgrade-*/baseline
