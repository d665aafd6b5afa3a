# nginx with an address and a file system.
#
# Both sites need the packages nginx and resource-agents, with the unit nginx stopped and disabled. The volume is shared or
# replicated by your storage, and must not be in /etc/fstab.
sites:
  paris: 192.168.11.100
  lyon: 192.168.22.100
arbitrators:
  cloud: 192.168.99.100
tickets:
  web:
    # The stop timeouts below are part of this time. The service survives a network outage of 37 s.
    failover: 90s
    start-at: paris
    resources:
      - name: webdata
        agent: ocf:heartbeat:Filesystem
        parameters: { device: /dev/mapper/webdata, directory: /var/www/html, fstype: ext4 }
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
        agent: ocf:heartbeat:nginx
        parameters:
          configfile: /etc/nginx/nginx.conf
          # The agent refuses Debian's configuration without this URL. Its default monitor only checks the process.
          status10url: http://localhost/
        operations: { stop: { timeout: 10s } }
