{{/* The plural of a kind in provider.yaml, by the same rule as the controller's. */}}
{{- define "ingressctl.templateProviders.plural" -}}
{{- $name := lower .kind -}}
{{- if .plural }}{{ .plural }}
{{- else if hasSuffix "s" $name }}{{ $name }}es
{{- else if regexMatch "[^aeiou]y$" $name }}{{ trimSuffix "y" $name }}ies
{{- else }}{{ $name }}s
{{- end -}}
{{- end -}}

{{/* The RBAC rules for a provider's `kinds`, `extraReads` and `extraRules`. The argument is (list ROOT PROVIDER). */}}
{{- define "ingressctl.providerRules" -}}
{{- $values := (first .).Values -}}
{{- $provider := last . -}}
{{- $writes := and (has "routes" $values.write) (not $values.dryRun) -}}
{{- $rules := $writes | ternary ($provider.extraRules | default list) list -}}
{{- range concat $provider.kinds ($provider.extraReads | default list) -}}
{{- $verbs := list "get" "list" "watch" -}}
{{- if and $writes (has . $provider.kinds) }}{{ $verbs = concat $verbs (list "create" "patch" "delete") }}{{ end -}}
{{- $resource := include "ingressctl.templateProviders.plural" . -}}
{{- $rules = append $rules (dict "apiGroups" (list .group) "resources" (list $resource) "verbs" $verbs) -}}
{{- end -}}
{{- toYaml $rules -}}
{{- end -}}

{{/* One volume with a directory for each provider. */}}
{{- define "ingressctl.templateProviders.volume" -}}
- name: template-providers
  projected:
    sources:
    {{- range $name, $provider := .Values.templateProviders }}
    - configMap:
        name: {{ include "ingressctl.fullname" $ }}-template-{{ replace "_" "-" $name }}
        items:
        {{- range $file, $_ := $provider.files }}
        - {key: {{ quote $file }}, path: {{ printf "%s/%s" $name $file | quote }}}
        {{- end }}
    {{- end }}
{{- end -}}
