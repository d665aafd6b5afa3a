# MariaDB on a volume that both sites can mount.
#
# Both sites need the packages mariadb-server and resource-agents, with the unit mariadb disabled, and the same uid for
# the user mysql. The volume has the content of /var/lib/mysql, and must not be in /etc/fstab.
sites:
  paris: 192.168.11.100
  lyon: 192.168.22.100
arbitrators:
  cloud: 192.168.99.100
# Two hosts that write to one volume destroy it. If the hosts have a watchdog, let it reset one that cannot stop:
# settings: { watchdog: /dev/watchdog }
tickets:
  db:
    # The stop timeouts below are part of this time. The service survives a network outage of 40 s.
    failover: 120s
    start-at: paris
    resources:
      - name: dbdata
        agent: ocf:heartbeat:Filesystem
        parameters: { device: /dev/mapper/dbdata, directory: /var/lib/mysql, fstype: ext4 }
        operations: { stop: { timeout: 15s } }
      - name: mariadb
        # The agent "mariadb" is for replication within one cluster.
        agent: ocf:heartbeat:mysql
        parameters:
          binary: /usr/sbin/mariadbd
          config: /etc/mysql/my.cnf
          datadir: /var/lib/mysql
          pid: /run/mysqld/mysqld.pid
          socket: /run/mysqld/mysqld.sock
        operations: { stop: { timeout: 35s } }
