# Sends the logs of all containers of a Kubernetes cluster to oklog, with their namespace, pod and container as labels.
# Put in an image that holds the oklog binary, and your ingester; then: kubectl apply -f oklog-agent.daemonset.yaml
apiVersion: v1
kind: Namespace
metadata:
  name: oklog
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: oklog-agent
  namespace: oklog
data:
  agent.yaml: |
    ingesters: [oklog.oklog.svc:7651]
    inputs:
      - path: /var/log/containers/*.log
        exclude: ["oklog-agent-*"]
        multiline: auto
      # The node's own services, such as kubelet. The image needs libsystemd0.
      # - journal: /var/log/journal
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: oklog-agent
  namespace: oklog
spec:
  selector:
    matchLabels: {app: oklog-agent}
  template:
    metadata:
      labels: {app: oklog-agent}
    spec:
      tolerations:
        - operator: Exists
      containers:
        - name: agent
          image: oklog:0.1.0
          command: [oklog, forward, -config=/etc/oklog/agent.yaml, -spool=/var/lib/oklog-agent, -label=host=$(NODE)]
          # Logs belong to root and to others, and so does what it notes: it may read all of them, and nothing more.
          securityContext:
            runAsUser: 0
            runAsGroup: 0
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL], add: [DAC_READ_SEARCH]}
          env:
            - name: NODE
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
          resources:
            requests: {cpu: 50m, memory: 64Mi}
            limits: {memory: 256Mi}
          volumeMounts:
            - {name: config, mountPath: /etc/oklog, readOnly: true}
            - {name: logs, mountPath: /var/log, readOnly: true}
            # Where the links of /var/log/containers lead to with Docker.
            - {name: docker, mountPath: /var/lib/docker/containers, readOnly: true}
            # What was read and is not acknowledged yet has to outlive the pod.
            - {name: state, mountPath: /var/lib/oklog-agent}
      volumes:
        - {name: config, configMap: {name: oklog-agent}}
        - {name: logs, hostPath: {path: /var/log}}
        - {name: docker, hostPath: {path: /var/lib/docker/containers, type: DirectoryOrCreate}}
        - {name: state, hostPath: {path: /var/lib/oklog-agent, type: DirectoryOrCreate}}
