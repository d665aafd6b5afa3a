# MariaDB on DRBD. drbd.md says how to prepare the two disks.
sites:
  paris: 192.168.11.100
  lyon: 192.168.22.100
arbitrators:
  cloud: 192.168.99.100
# If the hosts have a watchdog, let it reset one that hangs or cannot stop:
# settings: { watchdog: /dev/watchdog }
tickets:
  shop:
    # The stop timeouts below, and 20 s for DRBD, are part of this time.
    failover: 120s
    start-at: paris
    drbd: { resource: r0 }
    resources:
      - name: shopdata
        agent: ocf:heartbeat:Filesystem
        parameters: { device: /dev/drbd0, directory: /var/lib/mysql, fstype: ext4 }
        operations: { stop: { timeout: 15s } }
      - name: mariadb
        agent: systemd:mariadb
        operations: { stop: { timeout: 25s } }
