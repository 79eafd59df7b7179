{{- include "ingressctl.applyDefaults" . }}
{{- if .Values.grafanaDashboard.enabled }}
{{- $name := include "ingressctl.outsideName" . }}
{{- $features := include "ingressctl.metrics.features" . | splitList " " }}
{{- $scope := dict "root" . "namespaces" "$namespace" "names" "$service" "window" "$__rate_interval" }}
{{- $dashboard := .Files.Get "files/dashboard.yaml" | fromYaml }}
{{- $_ := required (printf "files/dashboard.yaml is invalid: %v" $dashboard.Error) $dashboard.panels }}
{{- $_ := set $dashboard "uid" (printf "ingressctl-%s" (sha256sum $name | trunc 12)) }}
{{- $_ := set $dashboard "title" (printf "ingressctl (%s/%s)" .Release.Namespace .Release.Name) }}
{{- range $dashboard.templating.list }}
{{- $_ := set . "query" (include "ingressctl.metrics.expand" (set $scope "expr" .query)) }}
{{- end }}
{{- $panels := list }}
{{- range $index, $panel := $dashboard.panels }}
{{- if include "ingressctl.covers" (dict "on" $features "wanted" $panel.needs) }}
{{- $_ := set $panel "id" (add1 $index) }}
{{- if $panel.targets }}{{ $_ := set $panel "datasource" (dict "type" "prometheus" "uid" "${datasource}") }}{{ end }}
{{- range $panel.targets }}
{{- $_ := set . "expr" (include "ingressctl.metrics.expand" (set $scope "expr" .expr)) }}
{{- end }}
{{- $panels = append $panels (omit $panel "needs") }}
{{- end }}
{{- end }}
{{- $_ := set $dashboard "panels" $panels }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  namespace: {{ .Values.grafanaDashboard.namespace | default .Release.Namespace }}
  labels:
    {{- $labels := .Values.grafanaDashboard.labels | default (dict "grafana_dashboard" "1") }}
    {{- include "ingressctl.labelsWith" (dict "root" . "component" "dashboard" "extra" $labels) | nindent 4 }}
data:
  {{ $name }}.json: |
    {{- toPrettyJson $dashboard | nindent 4 }}
{{- end }}
