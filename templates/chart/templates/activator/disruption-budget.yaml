{{- include "ingressctl.applyDefaults" . }}
{{- if and .Values.knativeServing.enabled .Values.podDisruptionBudget.enabled (gt (int .Values.knativeServing.activator.replicas) 1) }}
{{- $mine := dict "root" . "component" "activator" }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "ingressctl.activator.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ingressctl.labels" $mine | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "ingressctl.selector" $mine | nindent 6 }}
{{- end }}
