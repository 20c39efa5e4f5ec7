# A tag such as v1.2.3 publishes the packages and the image. Started by hand, the workflow publishes nothing. See docs/internals/publishing.md.
name: release
on:
  push:
    tags: ['v[0-9]*']
  workflow_dispatch:
permissions:
  contents: read
defaults:
  run:
    shell: bash

jobs:
  readme:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    continue-on-error: ${{ matrix.os == 'macos-latest' }} # no package has a program for macOS
    steps:
      - uses: actions/checkout@v5
        with: {persist-credentials: false}
      - name: The tag is the version of CMakeLists.txt
        if: github.event_name == 'push'
        run: grep -F "project(odradek VERSION ${GITHUB_REF_NAME#v} " CMakeLists.txt
      - name: Install conda, which ./dev needs on macOS, and which Ubuntu's runner has
        if: runner.os == 'macOS'
        run: brew install --cask miniforge
      - name: ./dev run
        timeout-minutes: 60 # a limit for the whole job would cancel it, which continue-on-error does not cover
        run: |
          ./dev run &
          until build/release/odradek topic list >/dev/null 2>&1; do kill -0 $!; sleep 5; done
          kill $!
          wait $!
      - run: ./dev test
        timeout-minutes: 90

  packages:
    needs: readme
    runs-on: ubuntu-latest
    timeout-minutes: 180
    permissions: {contents: write, packages: write}
    container:
      image: debian:12 # the base of the image, whose C library odradek-kerberos needs
      options: --privileged # for podman and qemu
      volumes: ['containers:/var/lib/containers']
    env:
      DEBFULLNAME: ${{ github.actor }}
      DEBEMAIL: ${{ github.actor_id }}+${{ github.actor }}@users.noreply.github.com
    steps:
      - name: Install the tools, and register qemu for the last steps of the arm64 image
        run: |
          apt-get update && apt-get install -y ca-certificates gh git podman qemu-user-static
          git config --system safe.directory "$PWD"
          cd /proc/sys/fs
          mountpoint -q binfmt_misc || mount -t binfmt_misc none binfmt_misc
          [[ -e binfmt_misc/qemu-aarch64 ]] || cat /usr/lib/binfmt.d/qemu-aarch64.conf >binfmt_misc/register
      - uses: actions/checkout@v5
        with: {persist-credentials: false}
      - name: Build
        run: |
          url=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY
          labels=("source=$url" "url=$url" "vendor=$GITHUB_REPOSITORY_OWNER" "version=${GITHUB_REF_NAME#v}" "revision=$GITHUB_SHA")
          podman manifest create localhost/odradek:all
          for arch in amd64 arm64; do
            ./dev package --arch "$arch"
            ./dev image --arch "$arch" -t "odradek:$arch" "${labels[@]/#/--label=org.opencontainers.image.}"
            podman manifest add localhost/odradek:all "containers-storage:localhost/odradek:$arch"
          done
          mkdir build/upload
          cd build/packages
          awk '{ print $2 }' SHA256SUMS | xargs cp -t ../upload SHA256SUMS
      - uses: actions/upload-artifact@v6
        with: {name: packages, path: build/upload}
      - name: Publish
        if: github.event_name == 'push'
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}
          podman login --username "$GITHUB_ACTOR" --password-stdin ghcr.io <<<"$GH_TOKEN"
          podman manifest push --all --format v2s2 --digestfile build/digest localhost/odradek:all "docker://$image"
          gh release create "$GITHUB_REF_NAME" --notes "CHANGELOG.md lists the changes. The image is $image@$(<build/digest)" build/upload/*
