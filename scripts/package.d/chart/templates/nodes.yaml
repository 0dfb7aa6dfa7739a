{{- /* Do not change names, selectors, claims, paths or default user IDs, because existing installations would lose access to their volumes. */}}
{{- $nodes := .Values.nodes }}
{{- $secrets := dict "access" .Values.access.secret "tls" .Values.tls.secret "oidc" .Values.oidc.clientSecret }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: oklog
  namespace: {{ $.Release.Namespace }}
  {{- with $nodes.serviceAccountAnnotations }}
  annotations: {{ toJson . }}
  {{- end }}
automountServiceAccountToken: false
---
apiVersion: v1
kind: Service
metadata:
  name: oklog
  namespace: {{ $.Release.Namespace }}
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
  namespace: {{ $.Release.Namespace }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: oklog}
  ports:
    - {name: gossip, port: 7659}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: oklog
  namespace: {{ $.Release.Namespace }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: oklog}
{{- range $name, $set := include "oklog.sets" . | fromYaml }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace }}
spec:
  serviceName: oklog-nodes
  replicas: {{ $set.replicas }}
  podManagementPolicy: Parallel
  {{- if eq $nodes.updateStrategy "OnDelete" }}
  updateStrategy: {type: OnDelete}
  {{- else }}
  {{- /* These are the defaults. If the API server filled them in, they would prevent a later change to OnDelete. */}}
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
  {{- end }}
  selector:
    matchLabels: {app: oklog{{ with $set.zone }}, site: {{ quote . }}{{ end }}}
  template:
    metadata:
      labels: {app: oklog{{ with $set.zone }}, site: {{ quote . }}{{ end }}}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "7650"}
    spec:
      serviceAccountName: oklog
      {{- include "oklog.pullSecrets" $ }}
      {{- $zone := ternary dict (dict "topology.kubernetes.io/zone" $set.zone) (empty $set.zone) }}
      {{- include "oklog.placement" (merge (dict "nodeSelector" $zone) $nodes) }}
      # A node that is stopping needs time to move its queued lines to the other nodes.
      terminationGracePeriodSeconds: 90
      {{- include "oklog.podSecurityContext" $ }}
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
          image: {{ include "oklog.image" $ }}
          args:
            - ingeststore
            - -peer=oklog-nodes.{{ $.Release.Namespace }}.svc
            - -cluster.keyring=/etc/oklog/keyring
            - -drain-timeout=60s
            - -ingest.path=/var/lib/oklog/ingest
            - -store.path=/var/lib/oklog/store
            {{- if $.Values.access.secret }}
            - -access=/etc/oklog-access/access
            {{- end }}
            {{- if $.Values.tls.secret }}
            - -tls.cert=/etc/oklog-tls/tls.crt
            - -tls.key=/etc/oklog-tls/tls.key
            - -tls.ca=/etc/oklog-tls/ca.crt
            {{- end }}
            {{- $oidc := $.Values.oidc }}
            {{- if $oidc.clientSecret }}
            - -oidc.client-secret-file=/etc/oklog-oidc/secret
            {{- end }}
            {{- $bucket := $.Values.bucket }}
            {{- range $flag, $value := dict "site" $set.zone "oidc.issuer" $oidc.issuer "oidc.audience" $oidc.audience
                  "oidc.client-id" $oidc.clientId "oidc.cli-client-id" $oidc.cliClientId "oidc.scopes" $oidc.scopes
                  "oidc.groups-claim" $oidc.groupsClaim "bucket" $bucket.url "bucket.region" $bucket.region "bucket.endpoint" $bucket.endpoint }}
            {{- with $value }}
            - {{ printf "-%s=%s" $flag . | quote }}
            {{- end }}
            {{- end }}
            {{- range $nodes.args }}
            - {{ quote . }}
            {{- end }}
          {{- with $nodes.env }}
          env: {{ toJson . }}
          {{- end }}
          {{- with $bucket.keysSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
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
          resources: {{- toYaml $nodes.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/oklog}
            - {name: keyring, mountPath: /etc/oklog, readOnly: true}
            {{- range $use, $secret := $secrets }}
            {{- if $secret }}
            - {name: {{ $use }}, mountPath: /etc/oklog-{{ $use }}, readOnly: true}
            {{- end }}
            {{- end }}
            {{- range $i, $secret := $nodes.secrets }}
            - {name: secret-{{ $i }}, mountPath: /etc/oklog-secrets/{{ $secret }}, readOnly: true}
            {{- end }}
      volumes:
        - name: keyring
          secret: {secretName: {{ quote $nodes.keyringSecret }}, defaultMode: 0440}
        {{- range $use, $secret := $secrets }}
        {{- if $secret }}
        - name: {{ $use }}
          secret: {secretName: {{ quote $secret }}, defaultMode: 0440}
        {{- end }}
        {{- end }}
        {{- range $i, $secret := $nodes.secrets }}
        - name: secret-{{ $i }}
          secret: {secretName: {{ quote $secret }}, defaultMode: 0440}
        {{- end }}
  {{- /* Keeps this StatefulSet's claim templates, because they cannot be changed, and the storage values apply to the zones. */}}
  {{- if and $.Values.zones (not $set.zone) (lookup "apps/v1" "StatefulSet" $.Release.Namespace $name) }}
  volumeClaimTemplates: {{ toJson (lookup "apps/v1" "StatefulSet" $.Release.Namespace $name).spec.volumeClaimTemplates }}
  {{- else }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $nodes.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ $nodes.storage }}}
  {{- end }}
{{- end }}
