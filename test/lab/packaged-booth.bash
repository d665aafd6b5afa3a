#!/bin/bash
# Makes a lab host look as if Debian's package booth was installed on it: `apt` replaces its programs by ours,
# and `systemctl restart booth@NAME` restarts the daemon. The daemons log to /run/booth/unit.log. Run inside the host's
# namespaces. Argument: the folder of our programs.
set -eu
programs=$1

ln -s "$programs" /usr/local/lib/geobooth
cat >/usr/local/sbin/apt <<'APT'
#!/bin/bash
# What becomes of the programs when one package takes the other's place.
set -eu
for program in boothd booth geostore booth-keygen; do
  if [[ $2 = booth ]]; then
    rm "/usr/sbin/$program"
    dpkg-divert --local --rename --remove "/usr/sbin/$program"
  else
    dpkg-divert --local --rename --add "/usr/sbin/$program"
    ln -sf "/usr/local/lib/geobooth/$program" "/usr/sbin/$program"
  fi
done
if [[ $2 = booth ]]; then rm /usr/local/sbin/geo; else ln -sf /usr/local/lib/geobooth/geo /usr/local/sbin/geo; fi
APT
cat >/usr/local/sbin/systemctl <<'UNIT'
#!/bin/bash
[[ $1 = restart && $2 = booth@* ]] || exit 1
pkill -x boothd
while pgrep -x boothd >/dev/null; do sleep 0.1; done
setsid /usr/sbin/boothd daemon -S -c "${2#booth@}" >>/run/booth/unit.log 2>&1 </dev/null &
UNIT
chmod 755 /usr/local/sbin/{apt,systemctl}
