# The stored ring is made from this file.
x-quick: &quick
  operations: { stop: { timeout: 2s } }
sites:
  paris: 192.168.11.100
  lyon: cluster2-node1
arbitrators:
  cloud: 192.168.99.100
settings:
  prefer: [web paris manual, store lyon never]
properties:
  cluster-recheck-interval: 10min
at:
  lyon:
    settings: { check-listen: 19930 }
ignore: [by-hand]
tickets:
  web:
    failover: 30s
    start-at: paris
    resources:
      - { <<: *quick, name: first, agent: ocf:geobooth:dummy }
      - name: app
        agent: ocf:geobooth:command
        parameters: { command: /bin/sleep 1000, user: root, log: }
        operations:
          stop: { timeout: 5s }
          monitor: [{ interval: 7s, timeout: 20s }, { interval: 1min, timeout: 30s }]
        meta: { migration-threshold: 5 }
        at:
          lyon: { parameters: { command: /bin/sleep 2000 } }
      - <<: *quick
        name: beside
        agent: ocf:pacemaker:Dummy
        parameters: { fake: 010, passwd: { file: secret } }
        after: [first]
  store:
    expire: 20
    timeout: 1
    retries: 3
    acquire-after: 12
    start-at: lyon
    resources:
      - <<: *quick
        name: copy
        agent: ocf:pacemaker:Stateful
        clone: { promotable: true }
  # It is never granted.
  spare:
    mode: manual
    resources:
      # This agent recommends several monitors.
      - name: proxy
        agent: ocf:heartbeat:nginx
        parameters: { configfile: /etc/booth/nginx.conf, status10url: http://localhost/ }
      - name: unwatched
        agent: ocf:geobooth:dummy
        operations: { monitor: [] }
        loss-policy: freeze
      - { <<: *quick, name: local, agent: ocf:geobooth:dummy, after: [], sites: [paris] }
