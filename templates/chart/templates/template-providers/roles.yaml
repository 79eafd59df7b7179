{{- /* Grant each template provider the kinds that its provider.yaml declares. */}}
{{- include "ingressctl.applyDefaults" . }}
{{- $writes := and (has "routes" .Values.write) (not .Values.dryRun) }}
{{- $verbs := concat (list "get" "list" "watch") ($writes | ternary (list "create" "patch" "delete") list) }}
{{- range $name, $provider := .Values.templateProviders }}
{{- $definition := get $provider.files "provider.yaml" | fromYaml }}
{{- if $definition.Error }}
{{- fail (printf "templateProviders.%s: provider.yaml is invalid: %s" $name $definition.Error) }}
{{- else if ne (toString $definition.name) $name }}
{{- fail (printf "templateProviders.%s: provider.yaml must have `name: %s`" $name $name) }}
{{- else if not (and (kindIs "slice" $definition.kinds) $definition.kinds) }}
{{- fail (printf "templateProviders.%s: provider.yaml must list the generated resources under `kinds`" $name) }}
{{- end }}
{{- $rules := $writes | ternary ($provider.extraRules | default list) list }}
{{- range $definition.kinds }}
{{- $resource := include "ingressctl.templateProviders.plural" . }}
{{- $rules = append $rules (dict "apiGroups" (list .group) "resources" (list $resource) "verbs" $verbs) }}
{{- end }}
{{- $role := printf "%s-template-%s" (include "ingressctl.outsideName" $) (replace "_" "-" $name) }}
{{- range $.Values.namespaces | default (list "") }}
{{ include "ingressctl.role" (dict "root" $ "name" $role "namespace" . "rules" (toYaml $rules)) }}
{{- end }}
{{- end }}
