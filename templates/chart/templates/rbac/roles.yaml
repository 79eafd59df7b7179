{{- /* Render the roles in rights.yaml whose features are enabled. */}}
{{- $root := . }}
{{- $on := splitList " " (include "ingressctl.features" .) }}
{{- $secrets := include "ingressctl.gateway.tlsNamespaces" . }}
{{- $awaited := include "ingressctl.kserve.awaitedConfigMaps" . | splitList "," | compact }}
{{- $places := dict
  "everywhere" (.Values.namespaces | default (list ""))
  "config" (list (include "ingressctl.configNamespace" .))
  "knative" (list (empty $awaited | ternary "knative-serving" ""))
  "tls" (eq $secrets "*" | ternary (list "") (splitList " " $secrets | compact))
  "activator" (list .Release.Namespace)
  "gateway" (list .Release.Namespace)
  "own" (list .Release.Namespace) }}
{{- range $role := (.Files.Get "rights.yaml" | fromYaml).roles }}
{{- if include "ingressctl.covers" (dict "on" $on "wanted" $role.when) }}
{{- $prefix := eq $role.place "own" | ternary (include "ingressctl.fullname" $root) (include "ingressctl.outsideName" $root) }}
{{- $name := printf "%s-%s" $prefix $role.name }}
{{- $everywhere := and (eq $role.place "everywhere") (empty $root.Values.namespaces) }}
{{- $scopes := $everywhere | ternary (list true false) (list true) }}
{{- $rules := include "ingressctl.rules" (dict "on" $on "role" $role "scopes" $scopes) | trim }}
{{- if and $awaited (eq $role.place "knative") }}
{{- $rules = merge (dict "resourceNames" $awaited) (fromYamlArray $rules | first) | list | toYaml }}
{{- end }}
{{- range $namespace := get $places $role.place }}
{{- if $rules }}
{{ include "ingressctl.role" (dict "root" $root "name" $name "namespace" $namespace "rules" $rules) }}
{{- end }}
{{- end }}
{{- if and (not $everywhere) $root.Values.clusterScopedReads }}
{{- $outside := include "ingressctl.rules" (dict "on" $on "role" $role "scopes" (list false)) | trim }}
{{- if $outside }}
{{ include "ingressctl.role" (dict "root" $root "name" $name "namespace" "" "rules" $outside) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
