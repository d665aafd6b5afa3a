#!/bin/bash
# A host that systemd boots, run in new mount, network, uts, ipc and pid namespaces. Arguments: its name, its folder, a name for its
# control group, and optionally a folder with a system and one that the host sees as /srv. Without a system, it boots this machine's
# systemd with the units in FOLDER/units and no others. Prints "ready" and then lives until its standard input closes.
set -eu
name=$1 folder=$2 group=$3 system=${4:-} given=${5:-}

hostname "$name"
ip link set lo up
# systemd moves all processes of its control group, so it gets a group of its own.
mount -t tmpfs -o mode=0755 tmpfs /run
mkdir -p /run/cgroup /run/lock
mount -t cgroup2 cgroup2 /run/cgroup
mkdir "/run/cgroup/$group"
echo $$ >"/run/cgroup/$group/cgroup.procs"
umount /run/cgroup

if [ -z "$system" ]; then
  mkdir -p /run/systemd/system
  cp "$folder"/units/* /run/systemd/system/
  # Targets that units expect on a booted host.
  for target in sysinit basic shutdown network-online multi-user; do
    printf '[Unit]\nDefaultDependencies=no\n' >"/run/systemd/system/$target.target"
  done
  root=/ switch=: settings='SYSTEMD_UNIT_PATH=/run/systemd/system' unit=basic.target
else
  root=$folder/root switch='pivot_root . mnt; hash -r; umount -l /mnt' settings='' unit=multi-user.target
  # Debian's booth 1.0-283 never finishes reading the kernel's list of IPv6 addresses on Linux 6.9 or newer.
  for interface in all default lo; do echo 1 >"/proc/sys/net/ipv6/conf/$interface/disable_ipv6"; done
  mkdir -p "$folder"/{files,work,root}
  mount -t overlay overlay -o "lowerdir=$system,upperdir=$folder/files,workdir=$folder/work" "$root"
  mount -t tmpfs -o mode=0755 tmpfs "$root/run"
  mount -t tmpfs tmpfs "$root/tmp"
  mount -t tmpfs -o mode=0755 tmpfs "$root/dev"
  mkdir "$root/dev/shm" "$root/dev/pts" "$root/run/lock"
  mount -t tmpfs tmpfs "$root/dev/shm"
  for device in null zero full random urandom tty; do
    touch "$root/dev/$device"
    mount --bind "/dev/$device" "$root/dev/$device"
  done
  mount --bind "$given" "$root/srv"
  ln -s /proc/self/fd "$root/dev/fd"
  echo "$name" >"$root/etc/hostname"
  cat "$system/etc/hosts" "$folder/hosts" >"$root/etc/hosts" 2>/dev/null || true
  mount -t sysfs -o ro sysfs "$root/sys"
fi

# This systemd cannot change settings of the kernel.
unshare --mount --cgroup --pid --fork --kill-child=KILL bash -c "
  cd '$root'
  mount -t proc proc proc
  mount -t cgroup2 cgroup2 sys/fs/cgroup
  mount --bind proc/sys proc/sys
  mount -o remount,ro,bind proc/sys
  $switch
  exec env -i container=geobooth PATH=/usr/sbin:/usr/bin:/sbin:/bin $settings \
    /lib/systemd/systemd --system --unit=$unit --log-target=null --show-status=0
" </dev/null >"$folder/boot.log" 2>&1 &
echo ready
while read -r _; do :; done
