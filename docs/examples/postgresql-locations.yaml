# PostgreSQL on two hosts in each of two data centres, with an arbitrator in a third place.
#
# All four sites need the package postgresql. After the other members have joined, run:
#
#   sudo geo apply postgresql-locations.yaml --force --replace-data
#
# That restarts the server at paris-1 once, and replaces the data at the other sites. Later runs need neither option.
sites:
  paris-1: 192.168.11.100
  paris-2: 192.168.11.102
  lyon-1: 192.168.22.100
  lyon-2: 192.168.22.102
arbitrators:
  cloud: 192.168.99.100
locations:
  paris: [paris-1, paris-2]
  lyon: [lyon-1, lyon-2]
tickets:
  db:
    failover: 10s
    # This site has the data.
    start-at: paris-1
    postgres:
      # Without these two lines, commits also wait for the other location, and its loss costs none of them.
      replication: nearby
      max-lag: 64MB
settings:
  # For the health checks of a load balancer.
  check-listen: 19930
