# Not in this file: the secret passwd of beside; a new site needs { file: PATH } instead of { keep: true }.
sites:
  paris: 192.168.11.100
  lyon: cluster2-node1
arbitrators:
  cloud: 192.168.99.100
tickets:
  web:
    expire: 30
    short-lease: 25600ms
    renewal-freq: 3650ms
    timeout: 900ms
    retries: 3
    start-at: paris
    resources:
      - name: first
        agent: ocf:geobooth:dummy
        operations:
          stop:
            timeout: 2s
      - name: app
        agent: ocf:geobooth:command
        parameters:
          user: root
        operations:
          monitor:
            - interval: 7s
              timeout: 20s
            - interval: 60s
              timeout: 30s
          stop:
            timeout: 5s
        meta:
          migration-threshold: 5
        at:
          paris:
            parameters:
              command: /bin/sleep 1000
          lyon:
            parameters:
              command: /bin/sleep 2000
      - name: beside
        agent: ocf:pacemaker:Dummy
        parameters:
          fake: "010"
          passwd:
            keep: true
        operations:
          stop:
            timeout: 2s
        after:
          - first
  store:
    expire: 20
    timeout: 1
    retries: 3
    acquire-after: 12
    start-at: lyon
    resources:
      - name: copy
        agent: ocf:pacemaker:Stateful
        operations:
          stop:
            timeout: 2s
        clone:
          promotable: true
  spare:
    mode: manual
    resources:
      - name: proxy
        agent: ocf:heartbeat:nginx
        parameters:
          configfile: /etc/booth/nginx.conf
          status10url: http://localhost/
      - name: unwatched
        agent: ocf:geobooth:dummy
        operations:
          monitor: []
        loss-policy: freeze
      - name: local
        agent: ocf:geobooth:dummy
        sites:
          - paris
        operations:
          stop:
            timeout: 2s
        after: []
settings:
  prefer:
    - web paris manual
    - store lyon never
properties:
  cluster-recheck-interval: 10min
at:
  lyon:
    settings:
      check-listen: 19930
