{{- include "ingressctl.applyDefaults" . }}
{{- range $name, $provider := .Values.templateProviders }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "ingressctl.fullname" $ }}-template-{{ replace "_" "-" $name }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "ingressctl.labels" (dict "root" $ "component" "controller") | nindent 4 }}
data:
  {{- toYaml $provider.files | nindent 2 }}
{{- end }}
