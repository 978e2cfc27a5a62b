# SPDX-License-Identifier: Apache-2.0
# Runs the make targets of .ci/run, and the package, image and ThreadSanitizer tests, as parallel
# jobs. Each target installs its own dependencies, except for the toolchain.
name: test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  make:
    name: make ${{ matrix.targets }}
    runs-on: ubuntu-24.04
    timeout-minutes: 80
    container:
      # This image is Debian 12 with Go, git and make.
      image: golang:1.27-bookworm
      # The package tests mount overlays, which cannot be stored on the container's own overlay.
      options: --init --privileged --shm-size 1g --volume /cache --volume /tmp
    strategy:
      fail-fast: false
      matrix:
        include:
          - targets: demo test
          - targets: demo
            variables: DEMO_SIZE=large
          - targets: test-all
            variables: TALLY_TEST_PRESET=release
          - targets: test-bulk
            variables: TALLY_TEST_PRESET=dev
          - targets: budget
          - targets: test-slow
          - targets: test-long
          - targets: test-unpatched test-helm
          - targets: test-sso test-kvrocks test-versions
          - targets: test-package
            variables: TALLY_SUITES=bookworm
          - targets: package
            variables: TALLY_SUITES=trixie TALLY_OPTIMIZE=OFF
          - targets: tsan
    env:
      TALLY_CACHE: /cache
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The package test builds the previous release.
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v3
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - name: Install GCC, CMake, Python and Node.js
        run: |
          deploy/setup/setup.sh toolchain
          echo /cache/toolchain/bin >>"$GITHUB_PATH"
      - name: Install Maven
        env:
          VERSION: 3.10.3
          RELEASES: https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven
        run: |
          curl --fail "$RELEASES/$VERSION/apache-maven-$VERSION-bin.tar.gz" | tar -xz -C /opt
          echo "/opt/apache-maven-$VERSION/bin" >>"$GITHUB_PATH"
      # ThreadSanitizer does not support the runner's address space randomization.
      - run: env ${{ matrix.variables }} setarch -R make ${{ matrix.targets }}
  image:
    name: make image
    runs-on: ubuntu-24.04
    timeout-minutes: 80
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The test upgrades from an earlier release.
          persist-credentials: false
      - uses: actions/setup-python@v7
        with:
          python-version-file: .python-version
      # The test's own engine needs the runner's network to pull the official images.
      - run: sudo systemctl stop docker.socket docker.service && sudo ip link delete docker0
      - run: sudo env "PATH=$PATH" TALLY_TEST_IMAGES=real make image
  newcomer:
    name: Compose demo (${{ matrix.builder }})
    runs-on: ubuntu-24.04
    timeout-minutes: 80
    strategy:
      fail-fast: false
      matrix:
        builder: [default, classic]
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # Compose uses the classic builder if the Buildx plugin is missing.
      - if: matrix.builder == 'classic'
        run: echo DOCKER_BUILDKIT=0 >>"$GITHUB_ENV"
      # This is the README's command on unmodified files. It returns when the demo has finished.
      - run: docker compose --profile demo up --wait
      - run: docker compose --profile demo logs demo | grep 'All results match'
      - if: failure()
        run: docker compose --profile demo logs --tail 50
