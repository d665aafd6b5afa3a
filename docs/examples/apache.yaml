# Apache with an address and a file system.
#
# Both sites need the packages apache2 and resource-agents, with the unit apache2 disabled. The volume is shared or
# replicated by your storage, and must not be in /etc/fstab.
sites:
  paris: 192.168.11.100
  lyon: 192.168.22.100
arbitrators:
  cloud: 192.168.99.100
tickets:
  apacheticket:
    # The stop timeouts below are part of this time. The service survives a network outage of 37 s.
    failover: 90s
    start-at: paris
    resources:
      - name: webdata
        agent: ocf:heartbeat:Filesystem
        parameters: { device: /dev/mapper/webdata, directory: /var/www, fstype: ext4 }
        operations: { stop: { timeout: 15s } }
      - name: address
        agent: ocf:heartbeat:IPaddr2
        parameters: { cidr_netmask: 24 }
        operations: { stop: { timeout: 5s } }
        # Each site has its own network.
        at:
          paris: { parameters: { ip: 192.168.11.80 } }
          lyon: { parameters: { ip: 192.168.22.80 } }
      - name: website
        agent: ocf:heartbeat:apache
        parameters: { configfile: /etc/apache2/apache2.conf }
        operations: { stop: { timeout: 10s } }
