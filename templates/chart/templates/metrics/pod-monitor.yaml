{{- /* No Service has the gateway's metrics port, because its load balancer would publish it. */}}
{{- include "ingressctl.applyDefaults" . }}
{{- if and .Values.podMonitor.enabled .Values.gateway.enabled }}
{{- $mine := dict "root" . "component" "gateway" }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "ingressctl.fullname" . }}-gateway
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ingressctl.labelsWith" (dict "root" . "component" "gateway" "extra" .Values.podMonitor.labels) | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "ingressctl.selector" $mine | nindent 6 }}
  podMetricsEndpoints:
  - port: health
    path: /stats/prometheus
    # Most of the statistics that Envoy has for each backend never leave zero.
    params: {usedonly: ["true"]}
    interval: {{ .Values.podMonitor.interval }}
    {{- with .Values.podMonitor.relabelings }}
    relabelings:
      {{- toYaml . | nindent 6 }}
    {{- end }}
    {{- with .Values.podMonitor.metricRelabelings }}
    metricRelabelings:
      {{- toYaml . | nindent 6 }}
    {{- end }}
{{- end }}
