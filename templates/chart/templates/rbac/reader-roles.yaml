{{- /* Roles for the people who use the CLI. See docs/reference/rbac.md. */}}
{{- include "ingressctl.applyDefaults" . }}
{{- $name := include "ingressctl.outsideName" . }}
{{- $reader := (.Files.Get "rights.yaml" | fromYaml).reader }}
{{- $groups := .Values.readerRole.groups }}
{{- $role := dict "root" . "component" "user-roles" "groups" $groups }}
{{- if and $groups (not .Values.readerRole.create) }}
{{- fail "readerRole.groups needs readerRole.create: enable it, or empty the list" }}
{{- end }}
{{- /* Whoever limits a release to some namespaces may be unable to grant all of these rules. */}}
{{- if and .Values.readerRole.create (or $groups (not .Values.namespaces)) }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-reader
  labels:
    {{- include "ingressctl.labels" $role | nindent 4 }}
rules:
  {{- concat $reader.namespaced $reader.clusterScoped | toYaml | nindent 2 }}
{{- end }}

{{- if $groups }}
{{- /* What all tenants share, by namespace. "" is the cluster. */}}
{{- $read := list "get" "list" "watch" }}
{{- $configMaps := dict "apiGroups" (list "") "resources" (list "configmaps") "verbs" $read }}
{{- $shared := dict "" $reader.clusterScoped .Release.Namespace (list (dict "apiGroups" (list "apps") "resources" (list "deployments") "verbs" $read)) }}
{{- range list (include "ingressctl.configNamespace" .) (and (include "ingressctl.kserve.hasKnative" .) "knative-serving") | compact | uniq }}
{{- $_ := set $shared . (append (get $shared . | default list) $configMaps) }}
{{- end }}
{{- range $namespace, $rules := $shared }}
{{- $_ := set $role "name" (printf "%s-shared-reader" $name) }}
{{- $_ := set $role "namespace" $namespace }}
{{- $_ := set $role "rules" (toYaml $rules) }}
{{ include "ingressctl.role" $role }}
{{- end }}
{{- end }}
