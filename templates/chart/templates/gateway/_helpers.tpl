{{/* The values that gateway.secondHop.enabled implies. */}}
{{- define "ingressctl.gateway.applySecondHop" -}}
{{- $service := pick .Values.gateway.service "httpsPort" "annotations" "ipFamilyPolicy" -}}
{{- $_ := set .Values.gateway "enabled" true -}}
{{- $_ := set .Values.gateway "service" (merge (dict "type" "ClusterIP" "port" 80) $service) -}}
{{- $_ := set .Values "providers" (append .Values.providers "envoy" | uniq) -}}
{{- $_ := set .Values.gateway.internal "enabled" true -}}
{{- $_ := set .Values.gateway.trustedProxies "hops" (max 1 .Values.gateway.trustedProxies.hops) -}}
{{- end -}}

{{/* "true" if the built-in gateway terminates the release's TLS, which a second hop leaves to the first. */}}
{{- define "ingressctl.gateway.hasCertificate" -}}
{{- if and .Values.gateway.enabled .Values.tls.enabled (not .Values.gateway.secondHop.enabled) }}true{{ end -}}
{{- end -}}

{{/*
The plain HTTP ports of a Service that leads to the container port `target`. A second hop has another
for gRPC. Its first has no protocol in its name, so that a sidecar passes on either HTTP version.
*/}}
{{- define "ingressctl.gateway.ports" -}}
{{- if .root.Values.gateway.secondHop.enabled -}}
- {name: auto, port: 80, targetPort: {{ .target }}}
- {name: http2, port: 81, targetPort: {{ .target }}, appProtocol: kubernetes.io/h2c}
{{- else -}}
- {name: http, port: {{ .port }}, targetPort: {{ .target }}}
{{- end -}}
{{- end -}}

{{/* DNS name of the internal Service, or empty if there is none. */}}
{{- define "ingressctl.gateway.internalHost" -}}
{{- include "ingressctl.applyDefaults" . -}}
{{- if and .Values.gateway.enabled .Values.gateway.internal.enabled -}}
{{ include "ingressctl.fullname" . }}-gateway-internal.{{ .Release.Namespace }}.{{ include "ingressctl.serviceDomain" . }}
{{- end -}}
{{- end -}}

{{/* "true" if the built-in gateway has an HTTPS port. */}}
{{- define "ingressctl.gateway.servesHttps" -}}
{{- include "ingressctl.applyDefaults" . -}}
{{- if and .Values.gateway.enabled (or (include "ingressctl.gateway.hasCertificate" .) (has "kourier" .Values.knative.ingressClasses)) }}true{{ end -}}
{{- end -}}

{{/* "true" if cluster-local hosts have an HTTPS port too, for Knative's cluster-local-domain-tls. */}}
{{- define "ingressctl.gateway.servesInternalHttps" -}}
{{- if and (include "ingressctl.gateway.internalHost" .) (has "kourier" .Values.knative.ingressClasses) }}true{{ end -}}
{{- end -}}

{{/* Space-separated list of the namespaces whose Secrets the built-in gateway may use, or "*". */}}
{{- define "ingressctl.gateway.tlsNamespaces" -}}
{{- include "ingressctl.applyDefaults" . -}}
{{- if .Values.gateway.enabled -}}
{{- $namespaces := list -}}
{{- if include "ingressctl.gateway.hasCertificate" . -}}
{{- $namespaces = prepend .Values.tls.namespaces (include "ingressctl.gatewayNamespace" .) -}}
{{- range .Values.configuration.ingress.gatewayCertificates -}}
{{- $namespaces = append $namespaces (splitList "/" . | first) -}}
{{- end -}}
{{- end -}}
{{- $namespaces = concat $namespaces .Values.gateway.secretNamespaces -}}
{{- if has "*" $namespaces }}*{{ else }}{{ uniq $namespaces | join " " }}{{ end -}}
{{- end -}}
{{- end -}}

{{/* Those of them that the controller reads from a ConfigMap instead of its flags. */}}
{{- define "ingressctl.gateway.listedNamespaces" -}}
{{- $all := include "ingressctl.gateway.tlsNamespaces" . | splitList " " | compact -}}
{{- without $all "*" .Release.Namespace | join " " -}}
{{- end -}}

{{- define "ingressctl.gateway.maxReplicas" -}}
{{- .Values.gateway.autoscaling.enabled | ternary .Values.gateway.autoscaling.maxReplicas .Values.gateway.replicas -}}
{{- end -}}

{{/* Controller flags for the gateway settings that are delivered over xDS. */}}
{{- define "ingressctl.gateway.controllerArgs" -}}
{{- include "ingressctl.applyDefaults" . -}}
{{- $memory := include "ingressctl.memoryLimit" (dict "resources" .Values.gateway.resources "path" "gateway") | int64 -}}
{{- $mib := div $memory 1048576 | default (div (mul .Values.gateway.limits.maxHeapMiB 5) 4) | default 1024 -}}
- --gateway-buffer-mib={{ .Values.gateway.limits.bufferMiB }}
- --gateway-max-backend-uploads={{ int64 .Values.gateway.limits.maxBackendUploads | default (div $mib 2) }}
- --gateway-max-backend-requests={{ int64 .Values.gateway.limits.maxBackendRequests | default (mul $mib 5) }}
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
{{- if .Values.gateway.enabled }}
{{- /* A rolling update adds a quarter. */}}
- --gateway-max-replicas={{ include "ingressctl.gateway.maxReplicas" . | mulf 1.25 | ceil | int }}
- --gateway-secret-namespaces-from={{ include "ingressctl.outsideName" . }}-secret-namespaces
{{- if or .Values.podMonitor.enabled .Values.grafanaDashboard.enabled }}
- --gateway-response-metrics
{{- end }}
{{- end }}
{{- with .Values.gateway.externalAuthorization.address }}
- {{ printf "--gateway-authz-address=%s" . | quote }}
- --gateway-authz-timeout-seconds={{ $.Values.gateway.externalAuthorization.timeoutSeconds }}
{{- range $.Values.gateway.externalAuthorization.identityHeaders }}
- --gateway-authz-identity-header={{ . }}
{{- end }}
{{- if eq $.Values.gateway.externalAuthorization.protocol "http" }}
- --gateway-authz-http
- {{ printf "--gateway-authz-path-prefix=%s" $.Values.gateway.externalAuthorization.pathPrefix | quote }}
{{- end }}
{{- end }}
{{- if include "ingressctl.gateway.internalHost" . }}
- --gateway-internal-port=8082
{{- end }}
{{- if include "ingressctl.gateway.servesHttps" . }}
- --gateway-https-port=8443
{{- end }}
{{- if include "ingressctl.gateway.servesInternalHttps" . }}
- --gateway-internal-https-port=8444
{{- end }}
{{- range include "ingressctl.gateway.tlsNamespaces" . | splitList " " | compact }}
{{- if has . (list "*" $.Release.Namespace) }}
- --gateway-tls-namespace={{ . }}
{{- end }}
{{- end }}
{{- if .Values.gateway.secondHop.enabled }}
- --second-hop
{{- if eq .Values.mesh.mode "sidecar" }}
- --gateway-sidecar
{{- end }}
{{- end }}
{{- if and .Values.gateway.enabled (or .Values.gateway.secondHop.enabled (has "kourier" .Values.knative.ingressClasses)) }}
- --gateway-service={{ .Release.Namespace }}/{{ include "ingressctl.fullname" . }}-gateway
- --gateway-internal-service={{ .Release.Namespace }}/{{ include "ingressctl.fullname" . }}-gateway-internal
{{- else if .Values.gateway.enabled }}
- --gateway-service={{ .Release.Namespace }}/{{ include "ingressctl.fullname" . }}-gateway
{{- end }}
{{- end -}}
