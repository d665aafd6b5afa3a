name: Release tests

on:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  gate:
    uses: ./.github/workflows/run.yml
    with:
      command: npm run test:release
