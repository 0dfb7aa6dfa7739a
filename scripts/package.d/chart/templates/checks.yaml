{{- /* Rejects values that would have no effect or would lock a client out. This template creates no objects. */}}
{{- with .Values }}
{{- if ne (empty .oidc.issuer) (empty (or .oidc.clientId .oidc.cliClientId .oidc.audience)) }}
  {{- fail "single sign-on requires oidc.issuer, and also oidc.clientId, oidc.cliClientId or oidc.audience" }}
{{- end }}
{{- if and .oidc.clientSecret (not .oidc.clientId) }}
  {{- fail "oidc.clientSecret has no effect without oidc.clientId" }}
{{- end }}
{{- if and .oidc.scopes (not (or .oidc.clientId .oidc.cliClientId)) }}
  {{- fail "oidc.scopes has no effect without oidc.clientId or oidc.cliClientId" }}
{{- end }}
{{- if and .oidc.groupsClaim (not .oidc.issuer) }}
  {{- fail "oidc.groupsClaim has no effect without oidc.issuer" }}
{{- end }}
{{- if and (or .oidc.issuer .access.agentSecret .serviceMonitor.tokenSecret) (not .access.secret) }}
  {{- fail "single sign-on and tokens have no effect without access.secret" }}
{{- end }}
{{- if and .access.secret (or .agent.enabled .events.enabled) (not .access.agentSecret) }}
  {{- fail "the agents need a token because access.secret is set. Set access.agentSecret" }}
{{- end }}
{{- if and .access.secret .serviceMonitor.enabled (not .serviceMonitor.tokenSecret) }}
  {{- fail "Prometheus needs a token because access.secret is set. Set serviceMonitor.tokenSecret" }}
{{- end }}
{{- if and (or .bucket.region .bucket.endpoint .bucket.keysSecret) (not .bucket.url) }}
  {{- fail "bucket.region, bucket.endpoint and bucket.keysSecret have no effect without bucket.url" }}
{{- end }}
{{- if and .nodes.replicasWithoutZone (not .zones) }}
  {{- fail "nodes.replicasWithoutZone has no effect without zones" }}
{{- end }}
{{- end }}

{{- $sets := include "oklog.sets" . | fromYaml }}
{{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items }}
{{- if and (eq (toString .spec.serviceName) "oklog-nodes") .spec.replicas (not (hasKey $sets .metadata.name)) }}
  {{- fail (printf "this upgrade would remove the StatefulSet %s while it still has nodes, so the lines on their volumes could become unavailable. Keep it in zones or nodes.replicasWithoutZone until you have removed its nodes one by one (see docs/kubernetes.md)" .metadata.name) }}
{{- end }}
{{- end }}
