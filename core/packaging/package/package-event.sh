#!/bin/sh
# What an installation, an upgrade and a removal do besides files; called by the scripts of both package formats.
#   package-event installed [earlier version]
#   package-event leaving
set -eu

say() { echo "geobooth: $*"; }
has_systemd() { [ -d /run/systemd/system ]; }
rings() {
  for file in /etc/booth/*.conf; do
    case $file in *.local.conf | '/etc/booth/*.conf') ;; *) basename "$file" .conf ;; esac
  done
}

# booth of Debian starts each ring by a generator, once one of its own units is enabled.
take_over_enabled() {
  wanted=/etc/systemd/system/multi-user.target.wants
  if [ -L $wanted/booth.service ]; then
    for ring in $(rings); do systemctl enable "booth@$ring.service"; done
  elif [ -L $wanted/booth-arbitrator.service ]; then
    systemctl enable booth@booth.service
  fi
}

# The process of the daemon; nothing if there is none.
daemon_of() { sed -n 's/.*booth_pid=\([0-9]*\).*/\1/p' "/run/booth/$1.pid" 2>/dev/null || :; }

# Daemons that no unit runs, Pacemaker's for instance, go on with the programs of before.
tell_of_old_daemons() {
  for ring in $(rings); do
    case $(readlink "/proc/$(daemon_of "$ring")/exe") in
      *' (deleted)') say "the daemon of the ring $ring is still the earlier one; when all hosts of this site have the package, run: geo booth restart --name $ring" ;;
    esac
  done
}

installed() {
  rm -f /run/geobooth-removal
  mkdir -p /etc/booth
  if [ -e /usr/local/sbin/boothd ]; then
    say "programs and units that were installed by hand come before those of the package; remove them with:"
    say "  cd /usr/local/sbin && rm -f geo boothd booth geostore booth-keygen && cd /etc/systemd/system && rm -f booth@.service geobooth-host.service && systemctl daemon-reload && geo booth restart"
  fi
  if [ -z "${1:-}" ]; then take_over_enabled; fi
  if has_systemd; then
    systemctl daemon-reload
    # A site keeps its tickets, and its resources run on.
    [ -z "${1:-}" ] || systemctl try-restart 'booth@*.service' geobooth-host.service ||
      say "not everything is back after the restart; look at: systemctl status 'booth@*' geobooth-host" >&2
  fi
  tell_of_old_daemons
}

tickets_held() {
  address=$(booth status -c "$1" 2>/dev/null | sed -n "s/.*booth_addr_string='\([^']*\)'.*/\1/p")
  [ -z "$address" ] || booth list -c "$1" 2>/dev/null | sed -n "s/^ticket: \([^,]*\), leader: $address,.*/\1/p"
}

leaving() {
  # booth comes back, and a restart will change the daemon.
  [ -z "${GEOBOOTH_KEEP_RUNNING:-}" ] || return 0
  for ring in $(rings); do
    if grep -qs '/pacemaker\.service' "/proc/$(daemon_of "$ring")/cgroup"; then
      say "not removed, because Pacemaker runs the daemon of the ring $ring on this host: put this node in standby, or run: geo booth remove --name $ring" >&2
      exit 1
    fi
  done
  for ring in $(rings); do
    held=$(tickets_held "$ring" | tr '\n' ' ')
    [ -z "$held" ] || say "this site holds ${held% }: its resources stop now, then another site takes over"
  done
  # A daemon that is stopped now first does what it does when the host shuts down.
  touch /run/geobooth-removal
  trap 'rm -f /run/geobooth-removal' EXIT
  if has_systemd; then
    systemctl stop 'booth@*.service' geobooth-host.service
  fi
  for ring in $(rings); do
    if booth status -c "$ring" >/dev/null 2>&1; then geo booth stop --name "$ring"; fi
  done
}

event=$1
shift
"$event" "$@"
