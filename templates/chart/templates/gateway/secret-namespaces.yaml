{{- include "ingressctl.applyDefaults" . }}
{{- if .Values.gateway.enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "ingressctl.outsideName" . }}-secret-namespaces
  namespace: {{ include "ingressctl.configNamespace" . }}
  labels:
    {{- include "ingressctl.labels" (dict "root" . "component" "controller") | nindent 4 }}
data:
  # The controller watches this list, so that adding a team restarts no pod.
  namespaces: {{ include "ingressctl.gateway.listedNamespaces" . | quote }}
{{- end }}
