{{- if .Values.serviceMonitor.enabled }}
{{- $components := include "ingressctl.activator.enabled" . | empty | ternary (list "controller") (list "controller" "activator") }}
{{- range $component := $components }}
{{- with $ }}
{{- $mine := dict "root" . "component" $component }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include (eq $component "activator" | ternary "ingressctl.activator.name" "ingressctl.fullname") . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ingressctl.labelsWith" (dict "root" . "component" $component "extra" .Values.serviceMonitor.labels) | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "ingressctl.selector" $mine | nindent 6 }}
  endpoints:
  - port: metrics
    path: /metrics
    interval: {{ .Values.serviceMonitor.interval }}
    {{- with .Values.serviceMonitor.relabelings }}
    relabelings:
      {{- toYaml . | nindent 6 }}
    {{- end }}
    {{- with .Values.serviceMonitor.metricRelabelings }}
    metricRelabelings:
      {{- toYaml . | nindent 6 }}
    {{- end }}
{{- end }}
{{- end }}
{{- end }}
