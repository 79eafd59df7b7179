{{/*
`helm upgrade --reuse-values` ignores the new chart's values.yaml, so values that an older release
lacks need a default here too. Keep the two in sync.
*/}}
{{- define "ingressctl.gateway.defaults" -}}
workers: 2
accessLog: true
upstreamIdleTimeoutSeconds: 1
internal: {enabled: true}
trustedProxies: {hops: 0, cidrs: []}
drain: {delaySeconds: 10, timeoutSeconds: 300}
limits:
  bufferMiB: 1
  maxHeadersKiB: 128
  maxHeaderCount: 1000
  headerTimeoutSeconds: 10
  idleTimeoutSeconds: 900
  streamIdleTimeoutSeconds: 3600
  maxConnections: 20000
  maxHeapMiB: 0
{{- end -}}

{{/* Fill in missing gateway values. Include this before reading any value listed above. */}}
{{- define "ingressctl.gateway.applyDefaults" -}}
{{- $defaults := include "ingressctl.gateway.defaults" . | fromYaml -}}
{{- $_ := set .Values "gateway" (mergeOverwrite $defaults (get .Values "gateway")) -}}
{{- end -}}

{{/* DNS name of the internal Service, or empty if there is none. */}}
{{- define "ingressctl.gateway.internalHost" -}}
{{- include "ingressctl.gateway.applyDefaults" . -}}
{{- if and .Values.gateway.enabled .Values.gateway.internal.enabled -}}
{{ include "ingressctl.fullname" . }}-gateway-internal.{{ .Release.Namespace }}.svc.cluster.local
{{- end -}}
{{- end -}}

{{/* Controller flags for the gateway settings that are delivered over xDS. */}}
{{- define "ingressctl.gateway.controllerArgs" -}}
{{- include "ingressctl.gateway.applyDefaults" . -}}
- --gateway-buffer-mib={{ .Values.gateway.limits.bufferMiB }}
- --gateway-max-headers-kib={{ .Values.gateway.limits.maxHeadersKiB }}
- --gateway-max-header-count={{ .Values.gateway.limits.maxHeaderCount }}
- --gateway-header-timeout-seconds={{ .Values.gateway.limits.headerTimeoutSeconds }}
- --gateway-idle-timeout-seconds={{ .Values.gateway.limits.idleTimeoutSeconds }}
- --gateway-stream-idle-timeout-seconds={{ .Values.gateway.limits.streamIdleTimeoutSeconds }}
- --gateway-upstream-idle-timeout-seconds={{ .Values.gateway.upstreamIdleTimeoutSeconds }}
- --gateway-trusted-hops={{ .Values.gateway.trustedProxies.hops }}
{{- range .Values.gateway.trustedProxies.cidrs }}
- {{ printf "--gateway-trusted-cidr=%s" . | quote }}
{{- end }}
{{- if and .Values.gateway.enabled .Values.gateway.accessLog }}
- --gateway-access-log
{{- end }}
{{- if include "ingressctl.gateway.internalHost" . }}
- --gateway-internal-port=8082
{{- end }}
{{- end -}}
