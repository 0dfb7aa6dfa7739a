# Sends a Kubernetes cluster's container logs and events to oklog, with one topic for each namespace.
# Replace the image name below with the one in your registry. If your nodes run elsewhere, also replace their address.
# Then run: kubectl apply -f oklog-agent.daemonset.yaml
apiVersion: v1
kind: Namespace
metadata:
  name: oklog
  # The agents mount each machine's logs, which Pod Security allows only at the level "privileged".
  labels: {pod-security.kubernetes.io/enforce: privileged}
---
# Blocks incoming traffic, because the pod's status covers all namespaces and requires no token. Kubelet probes still work.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: oklog-agent
  namespace: oklog
spec:
  podSelector:
    matchLabels: {app: oklog-agent}
  policyTypes: [Ingress]
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: oklog-agent
  namespace: oklog
automountServiceAccountToken: true
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: oklog-agent
  namespace: oklog
data:
  agent.yaml: |
    ingesters: ["oklog.oklog.svc:7651"]
    inputs:
      - path: /var/log/containers/*.log
        exclude: ["oklog-agent-*"]
        multiline: auto
        pod_labels: ["app","app.kubernetes.io/name"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: oklog:oklog-agent
rules:
  - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: oklog:oklog-agent
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: oklog:oklog-agent
subjects:
  - {kind: ServiceAccount, name: oklog-agent, namespace: oklog}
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
      serviceAccountName: oklog-agent
      nodeSelector: {"kubernetes.io/os":"linux"}
      tolerations: [{"operator":"Exists"}]
      containers:
        - name: agent
          image: oklog:0.8.0
          command:
            - oklog
            - forward
            - -config=/etc/oklog/agent.yaml
            - -spool=/var/lib/oklog-agent
            - -label=host=$(NODE)
            - "-topic={namespace}"
            - -kubernetes.node=$(NODE)
            - -api=:7650
          # Log files belong to root and other users, so the agent may read any file. It has no other capabilities.
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              add:
              - DAC_READ_SEARCH
              drop:
              - ALL
            readOnlyRootFilesystem: true
            runAsGroup: 0
            runAsUser: 0
            seccompProfile:
              type: RuntimeDefault
          env:
            - name: NODE
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
          ports:
            - {name: http, containerPort: 7650}
          readinessProbe:
            httpGet: {path: /-/ready, port: http}
          livenessProbe:
            httpGet: {path: /-/healthy, port: http}
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            limits:
              memory: 256Mi
            requests:
              cpu: 50m
              memory: 64Mi
          volumeMounts:
            - {name: config, mountPath: /etc/oklog, readOnly: true}
            - {name: logs, mountPath: /var/log, readOnly: true}
            # With Docker, the symbolic links in /var/log/containers point to this directory.
            - {name: docker, mountPath: /var/lib/docker/containers, readOnly: true}
            # Lines that were read but not yet acknowledged must survive when the pod is replaced.
            - {name: state, mountPath: /var/lib/oklog-agent}
      volumes:
        - {name: config, configMap: {name: oklog-agent}}
        - {name: logs, hostPath: {path: /var/log}}
        - {name: docker, hostPath: {path: /var/lib/docker/containers, type: DirectoryOrCreate}}
        - {name: state, hostPath: {path: /var/lib/oklog-agent, type: DirectoryOrCreate}}
---
# Blocks incoming traffic, because the pod's status covers all namespaces and requires no token. Kubelet probes still work.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: oklog-events
  namespace: oklog
spec:
  podSelector:
    matchLabels: {app: oklog-events}
  policyTypes: [Ingress]
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: oklog-events
  namespace: oklog
automountServiceAccountToken: true
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: oklog:oklog-events
rules:
  - {apiGroups: [""], resources: [events], verbs: [list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: oklog:oklog-events
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: oklog:oklog-events
subjects:
  - {kind: ServiceAccount, name: oklog-events, namespace: oklog}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: oklog-events
  namespace: oklog
spec:
  replicas: 1
  selector:
    matchLabels: {app: oklog-events}
  template:
    metadata:
      labels: {app: oklog-events}
    spec:
      serviceAccountName: oklog-events
      nodeSelector: {"kubernetes.io/os":"linux"}
      securityContext: {"fsGroup":1000,"fsGroupChangePolicy":"OnRootMismatch","runAsGroup":1000,"runAsNonRoot":true,"runAsUser":1000}
      containers:
        - name: events
          image: oklog:0.8.0
          command:
            - oklog
            - forward
            - -kubernetes.events
            - "-topic={namespace}"
            - -spool=/var/lib/oklog-agent
            - -api=:7650
            - "oklog.oklog.svc:7651"
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            seccompProfile: {type: RuntimeDefault}
            capabilities: {drop: [ALL]}
          ports:
            - {name: http, containerPort: 7650}
          readinessProbe:
            httpGet: {path: /-/ready, port: http}
          livenessProbe:
            httpGet: {path: /-/healthy, port: http}
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            limits:
              memory: 256Mi
            requests:
              cpu: 10m
              memory: 32Mi
          volumeMounts:
            - {name: state, mountPath: /var/lib/oklog-agent}
      volumes:
        # A new pod reads the events again, but each event is stored only once.
        - {name: state, emptyDir: {}}
# Made from the Helm chart by scripts/manifests: 8fa3bddf98e707fd
