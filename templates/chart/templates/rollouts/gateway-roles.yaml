{{- /* Without Prometheus, rollout gates read the gateway's pods. In a watched namespace, the base role finds them. */}}
{{- include "ingressctl.applyDefaults" . }}
{{- if and .Values.namespaces (not .Values.prometheusUrl) (not .Values.dryRun) }}
{{- $services := .Values.rolloutGateways | default list }}
{{- if .Values.gateway.enabled }}
{{- $services = append $services (printf "%s/%s-gateway" .Release.Namespace (include "ingressctl.fullname" .)) }}
{{- end }}
{{- $names := dict }}
{{- range uniq $services }}
{{- $_ := set $names (dir .) (append (get $names (dir .) | default list) (base .)) }}
{{- end }}
{{- range $namespace, $_ := $names }}
{{- if not (has $namespace $.Values.namespaces) }}
{{- $rules := list
  (dict "apiGroups" (list "") "resources" (list "services") "verbs" (list "get") "resourceNames" (get $names $namespace))
  (dict "apiGroups" (list "") "resources" (list "pods") "verbs" (list "list")) }}
{{- $role := printf "%s-gateway-pods" (include "ingressctl.outsideName" $) }}
{{ include "ingressctl.role" (dict "root" $ "name" $role "namespace" $namespace "rules" (toYaml $rules)) }}
{{- end }}
{{- end }}
{{- end }}
