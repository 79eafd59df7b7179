{{- if and (include "ingressctl.activator.enabled" .) .Values.podDisruptionBudget.enabled (gt (int .Values.knativeServing.activator.replicas) 1) }}
{{- $component := dict "root" . "component" "activator" }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "ingressctl.activator.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ingressctl.labels" $component | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "ingressctl.selector" $component | nindent 6 }}
{{- end }}
