{{- include "ingressctl.applyDefaults" . }}
{{- if and .Values.gateway.enabled .Values.podDisruptionBudget.enabled (gt (int (include "ingressctl.gateway.maxReplicas" .)) 1) }}
{{- $mine := dict "root" . "component" "gateway" }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "ingressctl.fullname" . }}-gateway
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ingressctl.labels" $mine | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "ingressctl.selector" $mine | nindent 6 }}
{{- end }}
