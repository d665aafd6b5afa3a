# Runs one test command as root on Debian 12. These workflows pass actionlint, but have not yet run on a forge.
name: Run a test command

on:
  workflow_call:
    inputs:
      command:
        type: string
        required: true

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    container:
      image: node:20.20.2-bookworm
      # The tests create namespaces and mounts, and need an init process that reaps orphaned daemons.
      options: --privileged --init
      # The tests mount overlays, whose writable layer cannot be on the container's own overlay.
      volumes:
        - /tmp
    steps:
      - uses: actions/checkout@v5
        with:
          # Earlier releases are built from their commits.
          fetch-depth: 0
          persist-credentials: false
      - name: Let root use the checkout
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-version: 2.9.0-0
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: ${{ inputs.command }}
      - name: Keep the logs and the failing seeds
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: failures
          path: |
            dist-release
            dist-search
            test/simulation/seeds.txt
            test/simulation/kept-plans
