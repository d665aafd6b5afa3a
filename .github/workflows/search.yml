name: Search

on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  search:
    uses: ./.github/workflows/run.yml
    with:
      command: npm run search -- --minutes 180
