# See docs/kubernetes.md for examples. The chart rejects any value that is not listed in this file.
image:
  repository: oklog       # Build the image with scripts/package and push it to this repository.
  tag: ""                 # Defaults to the chart's appVersion.
  pullSecrets: []         # Names of image pull secrets.

# The chart creates one StatefulSet for each value of topology.kubernetes.io/zone in this list.
# If the list is empty, it creates a single StatefulSet named oklog.
zones: []

# The nodes and the event reader run with this user and these groups. To let OpenShift assign them, set all three to null.
# If you change the user of nodes that already have data, change fsGroup too. Otherwise the kubelet does not update the
# ownership of their files.
podSecurityContext:
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000

nodes:
  replicas: 3             # Number of nodes in each StatefulSet.
  replicasWithoutZone: 0  # Keeps this many nodes in the StatefulSet named oklog while you migrate to zones.
  updateStrategy: RollingUpdate   # With OnDelete, a node is updated only when you delete its pod.
  storage: 100Gi          # Size of each node's volume.
  storageClass: ""
  keyringSecret: oklog    # This secret must have the key "keyring".
  serviceAccountAnnotations: {}   # For example, eks.amazonaws.com/role-arn
  args: []                # Additional flags for oklog ingeststore.
  env: []
  secrets: []             # Additional secrets. Each is mounted at /etc/oklog-secrets/NAME.
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  resources:
    requests: {cpu: 250m, memory: 512Mi}
    limits: {memory: 2Gi}

agent:
  enabled: true
  topic: "{namespace}"
  podLabels: [app, app.kubernetes.io/name]   # If this is empty, the agent gets no Kubernetes API permissions.
  exclude: []             # File name patterns to skip, such as "*_kube-system_*".
  inputs: []              # Additional inputs, such as {journal: /var/log/journal, topic: nodes}.
  args: []                # Additional flags for oklog forward.
  nodeSelector: {}        # Applied in addition to kubernetes.io/os: linux.
  affinity: {}
  tolerations: [{operator: Exists}]
  priorityClassName: ""   # Use a class such as system-node-critical so that agents also start on machines that are full.
  securityContext: {}     # Overrides fields of the container's security context, such as {seLinuxOptions: {type: spc_t}}.
  resources:
    requests: {cpu: 50m, memory: 64Mi}
    limits: {memory: 256Mi}

events:
  enabled: true
  topic: "{namespace}"
  nodeSelector: {}        # Applied in addition to kubernetes.io/os: linux.
  tolerations: []
  priorityClassName: ""
  resources:
    requests: {cpu: 10m, memory: 32Mi}
    limits: {memory: 256Mi}

access:
  secret: ""              # The key "access" must contain the access file. Without this secret, anyone has full access.
  agentSecret: ""         # The key "token" must contain a token with the write permission.

tls:
  # This secret must have the keys tls.crt (valid for oklog.NAMESPACE.svc), tls.key and ca.crt.
  # Without it, tokens are sent unencrypted.
  secret: ""

oidc:
  issuer: ""              # URL of the OpenID Connect provider for single sign-on.
  clientId: ""            # Lets the web UI sign users in. This needs -ui.url in nodes.args.
  clientSecret: ""        # The key "secret" must contain the client's secret. Omit it for a public client.
  cliClientId: ""         # The public client for "oklog login".
  scopes: ""              # Additional scopes, such as "groups,offline_access".
  audience: ""            # The client ID of a proxy or of Grafana.
  groupsClaim: ""         # Defaults to "groups".

bucket:
  url: ""                 # Also keeps lines at this S3 location, written as s3://BUCKET/PREFIX.
  region: ""
  endpoint: ""
  # This secret must have the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Without it, the nodes use the pod's role.
  keysSecret: ""

serviceMonitor:
  enabled: false
  labels: {}
  tokenSecret: ""         # The key "token" must contain a token with the watch permission.
