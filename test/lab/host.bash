#!/bin/bash
# The first process of a plain host, run in new mount, network, pid, uts and ipc namespaces. Arguments: the host's name, the
# folder that survives a power cut, the Node that runs the tests, and the folder of geobooth's programs or an empty string.
# Prints "ready" and then lives until its standard input closes; the kernel then kills everything in it.
set -eu
name=$1 folder=$2 node=$3 programs=$4

hostname "$name"
mount -t tmpfs -o mode=0755 tmpfs /run
# What is written below these stays in the host, whatever the machine has there.
mkdir /run/upper && mount -t tmpfs tmpfs /run/upper
for directory in /etc /var /usr; do
  private=/run/upper/$(tr / - <<<"${directory#/}")
  mkdir -p "$private/files" "$private/work"
  mount -t overlay overlay -o "lowerdir=$directory,upperdir=$private/files,workdir=$private/work" "$directory"
done
# What outlives a power cut. It is on the images of host-disks.ts if the host has them.
keep() {
  mkdir -p "$1" "$2"
  mount --bind "$1" "$2"
}
system=$folder database=$folder
if [ -e "$folder/system.img" ]; then
  system=/run/disks/system database=/run/disks/database
  for disk in system database; do
    mkdir -p "/run/disks/$disk"
    mount -o loop,noinit_itable "$folder/$disk.img" "/run/disks/$disk"
  done
fi
for directory in /etc/booth /var/lib/geobooth /etc/pgbackrest /etc/pgbouncer /etc/postgresql /var/log/postgresql; do
  keep "$system/$(tr / - <<<"${directory#/}")" "$directory"
done
keep "$database/var-lib-postgresql" /var/lib/postgresql
# The test reads the enabled units from outside.
keep "$folder/etc-systemd-system" /etc/systemd/system
if id postgres >/dev/null 2>&1; then
  # All hosts share the repository of backups.
  install -d -o postgres "$folder/../backups" /var/lib/pgbackrest
  mount --bind "$folder/../backups" /var/lib/pgbackrest
  install -d -o postgres -g postgres /run/postgresql /etc/postgresql /var/lib/postgresql /var/log/postgresql
  mount -t tmpfs tmpfs /dev/shm
fi
mkdir -p /run/lock /run/resource-agents /etc/apache2 /usr/local/sbin
# Of Debian's package apache2 the agent wants `apache2ctl configtest`.
printf '#!/bin/sh\nexec /usr/sbin/apache2 -t -f /etc/apache2/apache2.conf\n' >/usr/sbin/apache2ctl
chmod 755 /usr/sbin/apache2ctl
cp "$folder/apache2.conf" /etc/apache2/apache2.conf
cat "$folder/hosts" >>/etc/hosts
# The example of Debian's package would make this host one of a cluster.
rm -f /etc/corosync/corosync.conf
# Units and agents have a fixed PATH, on which they must find the Node under test.
[ "$node" -ef /usr/local/bin/node ] || ln -sf "$node" /usr/local/bin/node
if [ -n "$programs" ]; then
  ln -sf "$programs"/{geo,boothd,booth,geostore,booth-keygen} /usr/local/sbin
else
  mkdir /run/booth
  # Debian's booth 1.0-283 never finishes reading the kernel's list of IPv6 addresses on Linux 6.9 or newer.
  for file in /proc/sys/net/ipv6/conf/{all,default,lo}/disable_ipv6; do [ ! -e "$file" ] || echo 1 >"$file"; done
fi
ip link set lo up
# What a test adds to each boot of this host.
[ ! -e "$folder/boot.bash" ] || . "$folder/boot.bash"
echo ready
while read -r _; do :; done
