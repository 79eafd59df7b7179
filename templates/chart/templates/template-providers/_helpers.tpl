{{/* The plural of a kind in provider.yaml, by the same rule as the controller's. */}}
{{- define "ingressctl.templateProviders.plural" -}}
{{- $name := lower .kind -}}
{{- if .plural }}{{ .plural }}
{{- else if hasSuffix "s" $name }}{{ $name }}es
{{- else if regexMatch "[^aeiou]y$" $name }}{{ trimSuffix "y" $name }}ies
{{- else }}{{ $name }}s
{{- end -}}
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
