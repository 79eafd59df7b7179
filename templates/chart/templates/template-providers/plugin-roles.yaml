{{- /* Grant each Python provider the kinds that its values declare. */}}
{{- include "ingressctl.applyDefaults" . }}
{{- range $name, $provider := .Values.pluginProviders }}
{{- $role := printf "%s-plugin-%s" (include "ingressctl.outsideName" $) (replace "_" "-" $name) }}
{{- $rules := include "ingressctl.providerRules" (list $ $provider) }}
{{- range $.Values.namespaces | default (list "") }}
{{ include "ingressctl.role" (dict "root" $ "name" $role "namespace" . "rules" $rules) }}
{{- end }}
{{- if and $.Values.gateway.secondHop.enabled $.Values.namespaces }}
{{- $endpoints := list (dict "group" "" "kind" "Service") (dict "group" "discovery.k8s.io" "kind" "EndpointSlice") }}
{{- $kinds := without $provider.kinds (first $endpoints) }}
{{- $reads := concat $endpoints ($provider.extraReads | default list) }}
{{- $rules = include "ingressctl.providerRules" (list $ (dict "kinds" $kinds "extraReads" $reads)) }}
{{ include "ingressctl.role" (dict "root" $ "name" (printf "%s-hop" $role) "namespace" $.Release.Namespace "rules" $rules) }}
{{- end }}
{{- end }}
