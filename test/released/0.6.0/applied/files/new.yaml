sites: { nice: 192.168.44.100, metz: 192.168.44.101 }
arbitrators: { cloud: 192.168.44.102 }
tickets:
  mail:
    failover: 45s
    start-at: nice
    resources:
      - { name: queue, agent: ocf:geobooth:dummy }
