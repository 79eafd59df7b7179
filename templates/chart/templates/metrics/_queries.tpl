{{/* Space-separated features for the `needs` of alerts and panels: those of rights.yaml, and more. */}}
{{- define "ingressctl.metrics.features" -}}
{{ include "ingressctl.features" . }}
{{- if include "ingressctl.webhook.enabled" . }} webhook{{ end -}}
{{- if and .Values.gateway.enabled (not .Values.dryRun) }} gateway{{ if .Values.podMonitor.enabled }} gateway-metrics{{ end }}{{ end -}}
{{- if include "ingressctl.metrics.sources" . }} responses{{ end -}}
{{- end -}}

{{/* Space-separated list of the gateways whose responses Prometheus may have. */}}
{{- define "ingressctl.metrics.sources" -}}
{{- $found := list -}}
{{- if .Values.gateway.enabled }}{{ $found = append $found "built-in" }}{{ end -}}
{{- if or (has "istio" .Values.providers) (has "gateway_api" .Values.providers) }}{{ $found = append $found "istio" }}{{ end -}}
{{- if has "gateway_api" .Values.providers }}{{ $found = append $found "envoy-gateway" }}{{ end -}}
{{- join " " $found -}}
{{- end -}}

{{/*
Replace the placeholders in the PromQL `expr`. CONTROLLER, ACTIVATOR and GATEWAY select the release's
pods. RESPONSES and FAILURES are rates over `window` by exported_namespace, name and code, for the
services that match the expressions `namespaces` and `names`.
*/}}
{{- define "ingressctl.metrics.expand" -}}
{{- $namespace := .root.Release.Namespace -}}
{{- $name := include "ingressctl.fullname" .root -}}
{{- $expr := .expr -}}
{{- range $placeholder, $codes := dict "RESPONSES" ".+" "FAILURES" "5..|0" -}}
{{- if contains $placeholder $expr -}}
{{- $expr = replace $placeholder (include "ingressctl.metrics.responses" (set $ "codes" $codes)) $expr -}}
{{- end -}}
{{- end -}}
{{- $expr
  | replace "CONTROLLER" (printf `namespace="%s", job="%s-metrics"` $namespace $name)
  | replace "ACTIVATOR" (printf `namespace="%s", job="%s-activator"` $namespace $name)
  | replace "GATEWAY" (printf `namespace="%s", job="%s/%s-gateway"` $namespace $namespace $name) -}}
{{- end -}}

{{- define "ingressctl.metrics.responses" -}}
{{- $terms := list -}}
{{- $part := "-(predictor|transformer|explainer)(-.+)?" -}}
{{- /* A service's components, canaries and revisions have names that extend its own. */ -}}
{{- $own := printf "(%s)(-[0-9]{5}|(-.+)?%s)?" .names $part -}}
{{- $generated := printf "(%s)(-[0-9]{5}|(-.+)?%s)" .names $part -}}
{{- range $source := include "ingressctl.metrics.sources" .root | splitList " " | compact -}}
{{- $template := printf "ingressctl.metrics.responses.%s" $source -}}
{{- if eq $source "built-in" -}}
{{- $terms = append $terms (include $template (set $ "name" $own)) -}}
{{- else -}}
{{- /* Other gateways also serve applications, which are told from models by their names. */ -}}
{{- $services := "last_over_time(ingressctl_service_ready{CONTROLLER}[6h])" -}}
{{- $terms = append $terms (printf "%s and on (exported_namespace, name) %s" (include $template (set $ "name" $own)) $services) -}}
{{- $terms = append $terms (printf "%s and on (exported_namespace) %s" (include $template (set $ "name" $generated)) $services) -}}
{{- end -}}
{{- end -}}
({{ join " or " $terms | replace "\n" " " }})
{{- end -}}

{{/* The label `route` is GROUP/KIND/NAMESPACE/NAME#RULE. */}}
{{- define "ingressctl.metrics.responses.built-in" -}}
sum by (exported_namespace, name, code) (label_replace(label_replace(
rate(envoy_gateway_responses{GATEWAY, route=~"[^/]*/[^/]+/({{ .namespaces }})/{{ .name }}#.*", code=~"{{ .codes }}"}[{{ .window }}]),
"exported_namespace", "$1", "route", "[^/]*/[^/]+/([^/]+)/.*"),
"name", "$1", "route", "[^/]*/[^/]+/[^/]+/([^#]+)#.*"))
{{- end -}}

{{- define "ingressctl.metrics.responses.istio" -}}
sum by (exported_namespace, name, code) (label_replace(label_replace(label_replace(
rate(istio_requests_total{reporter=~"source|waypoint", destination_service_namespace=~"{{ .namespaces }}",
destination_service_name=~"{{ .name }}", response_code=~"{{ .codes }}"}[{{ .window }}]),
"exported_namespace", "$1", "destination_service_namespace", "(.*)"),
"name", "$1", "destination_service_name", "(.*)"),
"code", "$1", "response_code", "(.*)"))
{{- end -}}

{{/*
A cluster is named httproute/NAMESPACE/ROUTE/rule/INDEX.

Envoy has no code for a request that its client abandons. Such a request is reset and has no response,
so the code 0 gets the lower of those two rates. Resets alone would include streams that a client
ends early, and missing responses alone the requests that are still running.
*/}}
{{- define "ingressctl.metrics.responses.envoy-gateway" -}}
{{- $clusters := printf `envoy_cluster_name=~"httproute/(%s)/%s/rule/.*"` .namespaces .name -}}
{{- $rate := "sum by (envoy_cluster_name) (rate(envoy_cluster_upstream_%s{%s}[%s]))" -}}
{{- $sent := printf $rate "rq_total" $clusters .window -}}
{{- $reset := printf $rate "rq_tx_reset" $clusters .window -}}
{{- $unanswered := printf "%s - %s" $sent (printf $rate "rq" $clusters .window) -}}
sum by (exported_namespace, name, code) (label_replace(label_replace(label_replace(
rate(envoy_cluster_upstream_rq{ {{- $clusters }}, envoy_response_code=~"{{ .codes }}"}[{{ .window }}])
or label_replace(({{ $unanswered }} < {{ $reset }} or {{ $reset }}) > 0, "envoy_response_code", "0", "", ""),
"exported_namespace", "$1", "envoy_cluster_name", "httproute/([^/]+)/.*"),
"name", "$1", "envoy_cluster_name", "httproute/[^/]+/([^/]+)/.*"),
"code", "$1", "envoy_response_code", "(.*)"))
{{- end -}}
