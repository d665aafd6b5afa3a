#!/bin/bash
# Boots User-Mode Linux. Run it in new network and pid namespaces. Arguments: the machine's name, its folder, the image of its root disk,
# its address, its gateway, and the processor to run on. Prints "ready" and then lives until its standard input closes.
set -eu
name=$1 folder=$2 image=$3 address=$4 gateway=$5 processor=$6
cd "$folder"
truncate --size=96M ubdb.img
truncate --size=32M ubdc.img

# The bridge leads to the lab. The second interface reaches only this namespace, so no fault of the lab's network cuts it.
# The kernel's driver drops packets that have not been split into segments.
ip -batch - <<'END'
link add name lab up type bridge
tuntap add dev public mode tap
link set public gso_max_segs 1 master lab up
tuntap add dev private mode tap
addr add 10.9.0.2/30 dev private
link set private gso_max_segs 1 up
END
hardware=$(printf ':%02x' ${address//./ })

options=(
  mem=768M uml_dir=. con=null con0=null,fd:1 quiet
  # Each machine writes to a copy-on-write file of its own.
  "ubd0=root.cow,$image" ubd1=ubdb.img ubd2=ubdc.img root=/dev/ubda rw
  "vec0:transport=tap,ifname=public,mac=06:00$hardware" "vec1:transport=tap,ifname=private,mac=06:01$hardware"
  # With a periodic tick, a pause can stop the clocks: see machine.ts.
  nohz=off highres=off
  "systemd.hostname=$name" "lab_address=$address" "lab_gateway=$gateway"
)
# The kernel and its processes take turns at every system call and page fault, which is twice as fast on one processor.
# TMPDIR holds the machine's memory.
boot() { TMPDIR=/dev/shm taskset --cpu-list "$processor" linux.uml "${options[@]}" </dev/null >console.log 2>&1; }
# This kernel cannot restart itself in an interrupt, so its watchdog panics instead. After any other panic, the machine stays off.
until boot; do grep -q 'Software Watchdog Timer expired' console.log || break; done &
echo ready
while read -r _; do :; done
