#!/bin/bash
# Prints the folder of a Debian system, and builds it first if the machine does not have it. Arguments: the release, and the packages
# to install on its base system. Systems do not depend on our sources, so all clones share them. Delete the cache to get Debian's updates.
set -euo pipefail
release=$1
shift
cache=/var/cache/geobooth-systems
# What the README expects on a site, and what any server has.
base=systemd,systemd-sysv,dbus,iproute2,procps,wget,resource-agents,libxml2-utils
# That folder does not exist in the new system.
unset TMPDIR

build_base() { mmdebstrap --quiet --variant=minbase --format=directory --dpkgopt=force-unsafe-io --include="$base" "$release" "$making"; }

# The package lists are removed, because apt would read them again for each package that a test installs.
build_on_base() {
  cp -a "$("$0" "$release")" "$making"
  unshare --mount --pid --fork chroot "$making" bash -ec '
    mount -t proc proc /proc
    printf "#!/bin/sh\nexit 101\n" >/usr/sbin/policy-rc.d && chmod 755 /usr/sbin/policy-rc.d
    apt-get update -qq -o Acquire::Languages=none
    LC_ALL=C.UTF-8 DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends "$@"
    apt-get clean
    rm -r /usr/sbin/policy-rc.d /var/lib/apt/lists/*' bash "$@"
}

place=$cache/$release-${1:-base}-$(sha256sum <<<"$base $*" | cut -c 1-8)
making=$place.new
mkdir -p "$cache"
exec 9>"$place.lock"
flock 9
if [ ! -d "$place" ]; then
  rm -rf --one-file-system "$making"
  if [ $# = 0 ]; then build_base; else build_on_base "$@"; fi >&2
  mv "$making" "$place"
fi
echo "$place"
