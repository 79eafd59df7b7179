{{- include "ingressctl.applyDefaults" . }}
{{- if and .Values.gateway.enabled .Values.gateway.autoscaling.enabled }}
{{- if gt (int .Values.gateway.autoscaling.minReplicas) (int .Values.gateway.autoscaling.maxReplicas) }}
{{- fail "gateway.autoscaling.minReplicas exceeds maxReplicas: lower it, or raise maxReplicas" }}
{{- end }}
{{- $resources := .Values.gateway.resources | default dict }}
{{- if not (or (dig "requests" "cpu" "" $resources) (dig "limits" "cpu" "" $resources)) }}
{{- fail "gateway.autoscaling measures CPU usage against the request: set gateway.resources.requests.cpu" }}
{{- end }}
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ include "ingressctl.fullname" . }}-gateway
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ingressctl.labels" (dict "root" . "component" "gateway") | nindent 4 }}
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: {{ include "ingressctl.fullname" . }}-gateway
  minReplicas: {{ .Values.gateway.autoscaling.minReplicas }}
  maxReplicas: {{ .Values.gateway.autoscaling.maxReplicas }}
  metrics:
  # An injected sidecar, which may have no request, does not count.
  - type: ContainerResource
    containerResource:
      name: cpu
      container: envoy
      target: {type: Utilization, averageUtilization: {{ .Values.gateway.autoscaling.targetCPUUtilizationPercentage }}}
  {{- with .Values.gateway.autoscaling.behavior }}
  behavior:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
