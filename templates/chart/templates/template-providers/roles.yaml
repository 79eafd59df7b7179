{{- /* Grant each template provider the kinds that its provider.yaml declares. */}}
{{- include "ingressctl.applyDefaults" . }}
{{- range $name, $provider := .Values.templateProviders }}
{{- $definition := get $provider.files "provider.yaml" | fromYaml }}
{{- if $definition.Error }}
{{- fail (printf "templateProviders.%s: provider.yaml is invalid: %s" $name $definition.Error) }}
{{- else if ne (toString $definition.name) $name }}
{{- fail (printf "templateProviders.%s: provider.yaml must have `name: %s`" $name $name) }}
{{- else if not (and (kindIs "slice" $definition.kinds) $definition.kinds) }}
{{- fail (printf "templateProviders.%s: provider.yaml must list the generated resources under `kinds`" $name) }}
{{- end }}
{{- $rules := include "ingressctl.providerRules" (list $ (dict "kinds" $definition.kinds "extraRules" $provider.extraRules)) }}
{{- $role := printf "%s-template-%s" (include "ingressctl.outsideName" $) (replace "_" "-" $name) }}
{{- range $.Values.namespaces | default (list "") }}
{{ include "ingressctl.role" (dict "root" $ "name" $role "namespace" . "rules" $rules) }}
{{- end }}
{{- end }}
