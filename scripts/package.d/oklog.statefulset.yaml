# Runs three oklog nodes on Kubernetes, each with its own volume.
# Replace the image name below with the one in your registry (see docs/kubernetes.md), and then run:
#   kubectl create namespace oklog
#   head -c 32 /dev/urandom | base64 | kubectl -n oklog create secret generic oklog --from-file=keyring=/dev/stdin
#   kubectl apply -f oklog.statefulset.yaml
# Send lines to oklog.oklog.svc:7651. To search them, run: kubectl -n oklog exec oklog-0 -- oklog query WORD
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: oklog
  namespace: oklog
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: oklog}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: oklog
  namespace: oklog
automountServiceAccountToken: false
---
apiVersion: v1
kind: Service
metadata:
  name: oklog
  namespace: oklog
  labels: {app: oklog}
spec:
  selector: {app: oklog}
  ports:
    - {name: http, port: 7650}
    - {name: fast, port: 7651}
    - {name: durable, port: 7652}
---
# The nodes use this service to find each other, even before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: oklog-nodes
  namespace: oklog
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: oklog}
  ports:
    - {name: gossip, port: 7659}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: oklog
  namespace: oklog
spec:
  serviceName: oklog-nodes
  replicas: 3
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
  selector:
    matchLabels: {app: oklog}
  template:
    metadata:
      labels: {app: oklog}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "7650"}
    spec:
      serviceAccountName: oklog
      # A node that is stopping needs time to move its queued lines to the other nodes.
      terminationGracePeriodSeconds: 90
      securityContext: {"fsGroup":1000,"fsGroupChangePolicy":"OnRootMismatch","runAsGroup":1000,"runAsNonRoot":true,"runAsUser":1000}
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions: [{key: kubernetes.io/os, operator: In, values: [linux]}]
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 1
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: oklog}
      containers:
        - name: oklog
          image: oklog:0.8.0
          args:
            - ingeststore
            - -peer=oklog-nodes.oklog.svc
            - -cluster.keyring=/etc/oklog/keyring
            - -drain-timeout=60s
            - -ingest.path=/var/lib/oklog/ingest
            - -store.path=/var/lib/oklog/store
          securityContext:
            allowPrivilegeEscalation: false
            seccompProfile: {type: RuntimeDefault}
            capabilities: {drop: [ALL]}
          ports:
            - {name: http, containerPort: 7650}
            - {name: fast, containerPort: 7651}
            - {name: durable, containerPort: 7652}
            - {name: gossip, containerPort: 7659}
            - {name: gossip-udp, containerPort: 7659, protocol: UDP}
          # A large store may take minutes to open.
          startupProbe:
            httpGet: {path: /-/healthy, port: http}
            periodSeconds: 5
            failureThreshold: 360
          readinessProbe:
            httpGet: {path: /-/ready, port: http}
          livenessProbe:
            httpGet: {path: /-/healthy, port: http}
            initialDelaySeconds: 10
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 250m
              memory: 512Mi
          volumeMounts:
            - {name: data, mountPath: /var/lib/oklog}
            - {name: keyring, mountPath: /etc/oklog, readOnly: true}
      volumes:
        - name: keyring
          secret: {secretName: "oklog", defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 100Gi}
# Made from the Helm chart by scripts/manifests: 3b24c307278cfc11
