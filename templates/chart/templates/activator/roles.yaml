{{- /* The activator only reads: revisions with their endpoints, and config-network. */}}
{{- if include "ingressctl.activator.enabled" . }}
{{- $account := include "ingressctl.activator.name" . }}
{{- $name := printf "%s-activator" (include "ingressctl.outsideName" .) }}
{{- $common := dict "root" . "component" "activator" "account" $account }}
{{- $read := list "get" "list" "watch" }}
{{- $revisions := list
  (dict "apiGroups" (list "serving.knative.dev") "resources" (list "revisions") "verbs" $read)
  (dict "apiGroups" (list "") "resources" (list "services" "endpoints") "verbs" $read)
  (dict "apiGroups" (list "discovery.k8s.io") "resources" (list "endpointslices") "verbs" $read) }}
{{- $config := list (dict "apiGroups" (list "") "resources" (list "configmaps") "verbs" $read) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $account }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ingressctl.labels" $common | nindent 4 }}
automountServiceAccountToken: false
{{- range .Values.namespaces | default (list "") }}
{{ include "ingressctl.role" (merge (dict "name" $name "namespace" . "rules" (toYaml $revisions)) $common) }}
{{- end }}
{{ include "ingressctl.role" (merge (dict "name" (printf "%s-configuration" $name) "namespace" "knative-serving" "rules" (toYaml $config)) $common) }}
{{- end }}
