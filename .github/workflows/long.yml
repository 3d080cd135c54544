name: Long tests

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    name: Sweeps and soak tests
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: bash .ci/run -Plong
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: long-test-reports
          path: '**/target/surefire-reports'
