#!/bin/bash
# Makes a lab host a node of a real cluster: private places for Corosync and Pacemaker, then both daemons.
# Run inside the host's namespaces. Argument: the folder for these places, with corosync.conf, the first cib.xml,
# and the test's agents. Everything goes on running as children of the host's first process.
#
# The node has a power switch, as hosts have in a rack, which its peers' fence agent uses (fence_lab):
#   FOLDER/switch     off or on is written there
#   FOLDER/power.log  seconds since the epoch, off or on: a line for each change
set -eu
folder=$1

boot() {
  ip link set eth0 up
  rm -rf /dev/shm/* /run/crm /run/resource-agents/*.state
  install -d -o hacluster -g haclient -m 0750 /run/crm
  setsid corosync -f >>"$folder/corosync.log" 2>&1 </dev/null &
  for _ in $(seq 100); do
    corosync-cmapctl >/dev/null 2>&1 && break
    sleep 0.1
  done
  setsid pacemakerd -f >>"$folder/pacemakerd.log" 2>&1 </dev/null &
}

# Kills all processes but the host's first one and this one, and removes addresses that the cluster has added.
cut_power() {
  kill -9 -1 || true
  ip addr flush dev eth0 secondary
  ip link set eth0 down
}

note() { printf '%s %s\n' "$EPOCHREALTIME" "$1" >>"$folder/power.log"; }

guard_switch() {
  local power=on wanted
  while read -r wanted <&9; do
    [[ $wanted != "$power" ]] || continue
    power=$wanted
    if [[ $power = off ]]; then cut_power; fi
    note "$power"
    if [[ $power = on ]]; then boot; fi
  done
}

mount -t tmpfs -o mode=1777 tmpfs /dev/shm
for directory in /var/lib/corosync /etc/corosync /var/lib/pacemaker /var/log/pacemaker; do
  private=$folder/$(tr / - <<<"${directory#/}")
  mkdir -p "$private"
  mount --bind "$private" "$directory"
done
for directory in cib pengine cores blackbox; do
  install -d -o hacluster -g haclient -m 0750 "/var/lib/pacemaker/$directory"
done
chown hacluster:haclient /var/lib/pacemaker /var/log/pacemaker
install -D -m 0755 "$folder/ledger" /usr/lib/ocf/resource.d/test/ledger
# Pacemaker finds fence agents only here.
install -m 0755 "$folder/fence_lab" /usr/sbin/fence_lab
install -o hacluster -g haclient -m 0600 "$folder/cib.xml" /var/lib/pacemaker/cib/cib.xml
cp "$folder/corosync.conf" /etc/corosync/corosync.conf
mkfifo "$folder/switch"
note on
boot
# Opened for writing too, so that guard_switch never sees the end of its input.
exec 9<>"$folder/switch"
(trap '' HUP; guard_switch) >>"$folder/switch-own.log" 2>&1 </dev/null &
