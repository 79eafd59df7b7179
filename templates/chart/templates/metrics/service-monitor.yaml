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
    {{- include "ingressctl.labels" $mine | nindent 4 }}
    {{- with .Values.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "ingressctl.selector" $mine | nindent 6 }}
  endpoints:
  - port: metrics
    path: /metrics
    interval: {{ .Values.serviceMonitor.interval }}
{{- end }}
{{- end }}
{{- end }}
