# PostgreSQL at two sites, with an object in S3 as the third vote.
#
# Both sites need the package postgresql. After lyon has joined, run:
#
#   sudo geo apply postgresql.yaml --force --replace-data
#
# That restarts the server at paris once, and replaces the data at lyon. Later runs need neither option.
sites:
  paris: 192.168.11.100
  lyon: 192.168.22.100
witness:
  url: https://s3.example.com/bucket/ring
  # Beside this file, with mode 600, and not in Git.
  credentials: witness.ini
tickets:
  db:
    # The database survives a network outage of more than 15 s.
    failover: 45s
    # This site has the data.
    start-at: paris
    postgres:
      settings:
        max_connections: 200
        work_mem: 16MB
settings:
  # For the health checks of a load balancer.
  check-listen: 19930
