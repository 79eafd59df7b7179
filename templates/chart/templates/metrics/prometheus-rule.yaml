{{- include "ingressctl.applyDefaults" . }}
{{- if .Values.prometheusRule.enabled }}
{{- if not .Values.serviceMonitor.enabled }}
{{- fail "prometheusRule.enabled: the alerts select the targets of the chart's ServiceMonitor; set serviceMonitor.enabled=true" }}
{{- end }}
{{- $namespace := .Release.Namespace }}
{{- $features := include "ingressctl.metrics.features" . | splitList " " }}
{{- $scope := dict "root" . "namespaces" "[^/]+" "names" "[^/]+" "window" "2m" }}
{{- $alerts := .Files.Get "files/alerts.yaml" | fromYamlArray }}
{{- $names := list }}
{{- range $alerts }}{{ $names = append $names .alert }}{{ end }}
{{- range .Values.prometheusRule.disabled }}
{{- if not (has . $names) }}
{{- fail (printf "prometheusRule.disabled: unknown alert %q; use one of: %s" . (join ", " $names)) }}
{{- end }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "ingressctl.fullname" . }}
  namespace: {{ $namespace }}
  labels:
    {{- include "ingressctl.labelsWith" (dict "root" . "component" "controller" "extra" .Values.prometheusRule.labels) | nindent 4 }}
spec:
  groups:
  - name: ingressctl
    rules:
    {{- range $alerts }}
    {{- if and (include "ingressctl.covers" (dict "on" $features "wanted" .needs)) (not (has .alert $.Values.prometheusRule.disabled)) }}
    - alert: {{ .alert }}
      expr: {{ include "ingressctl.metrics.expand" (set $scope "expr" .expr) | quote }}
      {{- with .for }}
      for: {{ . }}
      {{- end }}
      labels:
        {{- merge (dict) $.Values.prometheusRule.alertLabels (dict "severity" .severity "namespace" $namespace) | toYaml | nindent 8 }}
      annotations:
        summary: {{ quote .summary }}
        description: {{ .description | replace "NAMESPACE" $namespace | quote }}
        runbook_url: {{ printf "%s#%s" $.Values.prometheusRule.runbookUrl (lower .alert) | quote }}
    {{- end }}
    {{- end }}
{{- end }}
