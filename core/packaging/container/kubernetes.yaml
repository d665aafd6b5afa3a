# Two replicas would be one member that votes twice. ReadWriteOncePod lets only one pod have the journal, whatever the replica count.
# First: kubectl create secret generic booth --from-file=booth.conf --from-file=booth.key
# Push the image to your registry with its version as the tag, and name it in both lines `image`.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: geobooth-arbitrator }
spec:
  accessModes: [ReadWriteOncePod]
  resources: { requests: { storage: 1Gi } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: geobooth-arbitrator }
spec:
  replicas: 1
  strategy: { type: Recreate }
  selector: { matchLabels: { app: geobooth-arbitrator } }
  template:
    metadata: { labels: { app: geobooth-arbitrator } }
    spec:
      automountServiceAccountToken: false
      securityContext:
        { runAsUser: 9929, runAsGroup: 9929, fsGroup: 9929, fsGroupChangePolicy: OnRootMismatch }
      # Only its owner may read the key, but the files of a secret belong to root.
      initContainers:
        - name: copy-key
          image: registry.example.com/geobooth-arbitrator:VERSION
          command: [install, -m, '600', /secret/booth.conf, /secret/booth.key, /etc/booth]
          volumeMounts:
            - { name: secret, mountPath: /secret }
            - { name: config, mountPath: /etc/booth }
      containers:
        - name: arbitrator
          image: registry.example.com/geobooth-arbitrator:VERSION
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          livenessProbe:
            httpGet: { scheme: HTTPS, port: 19929, path: /livez }
            initialDelaySeconds: 30
          volumeMounts:
            - { name: config, mountPath: /etc/booth }
            - { name: state, mountPath: /var/lib/geobooth }
      volumes:
        - { name: secret, secret: { secretName: booth } }
        - { name: config, emptyDir: { medium: Memory } }
        - { name: state, persistentVolumeClaim: { claimName: geobooth-arbitrator } }
---
# The address of this service is the arbitrator's address in booth.conf.
apiVersion: v1
kind: Service
metadata: { name: geobooth-arbitrator }
spec:
  type: LoadBalancer
  selector: { app: geobooth-arbitrator }
  ports:
    - { name: ring, port: 9929, protocol: UDP }
    - { name: clients, port: 9929, protocol: TCP }
