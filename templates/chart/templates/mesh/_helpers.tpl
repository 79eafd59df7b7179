{{/*
The labels and annotations of a `component`'s pods. The user's `labels` and `annotations` override
those for the mesh. `checksums` are annotations that roll the pods.
*/}}
{{- define "ingressctl.podMetadata" -}}
{{- include "ingressctl.applyDefaults" .root -}}
{{- $mesh := include (printf "ingressctl.mesh.%s" .component) .root | fromYaml -}}
{{- $labels := $mesh.labels | default dict -}}
{{- $annotations := $mesh.annotations | default dict -}}
{{- if eq .root.Values.mesh.mode "sidecar" -}}
{{- $_ := set $labels "sidecar.istio.io/inject" "true" -}}
{{- /* A native sidecar starts before the other containers, and keeps running while they drain. */ -}}
{{- $_ := set $annotations "sidecar.istio.io/nativeSidecar" "true" -}}
{{- else if eq .root.Values.mesh.mode "ambient" -}}
{{- $_ := set $labels "istio.io/dataplane-mode" "ambient" -}}
{{- end -}}
{{- /* Flux puts the commit in the chart's version, so that label would roll the pods each time. */ -}}
{{- range list .labels (omit (include "ingressctl.labels" . | fromYaml) "helm.sh/chart") -}}
{{- range $key, $value := . }}{{ $_ := set $labels $key $value }}{{ end -}}
{{- end -}}
{{- range list .annotations .checksums -}}
{{- range $key, $value := . }}{{ $_ := set $annotations $key $value }}{{ end -}}
{{- end -}}
{{- dict "labels" $labels "annotations" $annotations | toYaml -}}
{{- end -}}

{{/*
Which ports of each component an Istio sidecar intercepts. The webhook and xDS ports have their own
TLS, so they bypass a sidecar even if only the namespace's label injects it.
*/}}
{{- define "ingressctl.mesh.controller" -}}
annotations:
  traffic.sidecar.istio.io/excludeInboundPorts: "{{ int .Values.webhook.port }},18000"
  traffic.sidecar.istio.io/excludeOutboundPorts: "18000"
{{- if eq .Values.mesh.mode "sidecar" }}
  # The sidecar intercepts only the autoscaler's scrapes. It would route gateway probes by Host.
  traffic.sidecar.istio.io/includeInboundPorts: ""
  traffic.sidecar.istio.io/includeOutboundIPRanges: ""
  traffic.sidecar.istio.io/includeOutboundPorts: "9090"
labels:
  security.istio.io/tlsMode: disabled
{{- end }}
{{- end -}}

{{/* The port on which the controller's sidecar forwards the requests of a rollout's comparison. */}}
{{- define "ingressctl.mesh.proxyPort" -}}15080{{- end -}}

{{- define "ingressctl.mesh.activator" -}}
annotations:
  # The controller dials the stats port by pod IP, for which a sidecar does not use mutual TLS.
  traffic.sidecar.istio.io/excludeInboundPorts: "8014"
{{- if eq .Values.mesh.mode "sidecar" }}
  traffic.sidecar.istio.io/includeInboundPorts: "8012,8013"
  traffic.sidecar.istio.io/includeOutboundIPRanges: ""
  traffic.sidecar.istio.io/includeOutboundPorts: "80,81,8012,8013"
{{- end }}
{{- end -}}

{{- define "ingressctl.mesh.gateway" -}}
annotations:
  traffic.sidecar.istio.io/excludeOutboundPorts: "18000"
{{- if eq .Values.mesh.mode "sidecar" }}
{{- if include "ingressctl.mesh.isGatewayInternal" . }}
  traffic.sidecar.istio.io/excludeInboundPorts: "8081"
{{- else }}
  traffic.sidecar.istio.io/includeInboundPorts: ""
labels:
  security.istio.io/tlsMode: disabled
{{- end }}
{{- end }}
{{- end -}}

{{/* "true" if only members of the mesh call the built-in gateway. KIngress probes are plain text. */}}
{{- define "ingressctl.mesh.isGatewayInternal" -}}
{{- if and (eq .Values.gateway.service.type "ClusterIP") (not (has "kourier" .Values.knative.ingressClasses)) }}true{{ end -}}
{{- end -}}

{{/* A JSON map from each deployed component to its ports that callers outside the mesh use. */}}
{{- define "ingressctl.mesh.openPorts" -}}
{{- $ports := dict "controller" (list 8081 9090 (int .Values.webhook.port) 18000) -}}
{{- if include "ingressctl.activator.enabled" . }}{{ $_ := set $ports "activator" (list 8014 8081 9090) }}{{ end -}}
{{- if .Values.gateway.enabled -}}
{{- $_ := set $ports "gateway" (empty (include "ingressctl.mesh.isGatewayInternal" .) | ternary (list 8080 8081 8082 8443 8444) (list 8081)) -}}
{{- end -}}
{{- toJson $ports -}}
{{- end -}}

{{/* NetworkPolicy peers: the addresses from which the kubelet's probes reach an ambient pod. */}}
{{- define "ingressctl.mesh.ambientProbeSources" -}}
- ipBlock: {cidr: 169.254.7.127/32}
- ipBlock: {cidr: "fd16:9254:7127:1337:ffff:ffff:ffff:ffff/128"}
{{- end -}}
