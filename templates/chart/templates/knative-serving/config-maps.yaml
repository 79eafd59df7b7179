{{- /* Knative's namespace and ConfigMaps. They outlive the release, because Knative may take over from it. */}}
{{- include "ingressctl.applyDefaults" . }}
{{- if and .Values.knativeServing.enabled .Values.knativeServing.createConfig }}
{{- include "ingressctl.check" . }}
{{- $labels := include "ingressctl.labels" (dict "root" . "component" "configuration") }}
{{- $namespace := lookup "v1" "Namespace" "" "knative-serving" }}
{{- if not (or (eq .Release.Namespace "knative-serving") (include "ingressctl.isForeign" (dict "root" . "object" $namespace))) }}
apiVersion: v1
kind: Namespace
metadata:
  name: knative-serving
  labels:
    {{- $labels | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
{{- end }}
{{- range $suffix, $data := include "ingressctl.serving.config" . | fromYaml }}
{{- $name := printf "config-%s" $suffix }}
{{- $stored := lookup "v1" "ConfigMap" "knative-serving" $name }}
{{- if include "ingressctl.isForeign" (dict "root" $ "object" $stored) }}
{{- fail (printf "ConfigMap knative-serving/%s exists and does not belong to this release: to keep Knative's ConfigMaps, set knativeServing.createConfig=false and knativeServing.config=null" $name) }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: knative-serving
  labels:
    {{- $labels | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
{{- /*
Helm 3 adopts what an uninstalled release left, and would keep keys such as its domain. Helm 4
removes them by itself, and would store a null as an empty value.
*/}}
{{- $keepsKeys := and $.Release.IsInstall (hasPrefix "v3" $.Capabilities.HelmVersion.Version) }}
{{- $leftovers := list }}
{{- range $keepsKeys | ternary (dig "metadata" "managedFields" list $stored) list }}
{{- range $field, $_ := eq .manager "helm" | ternary (dig "fieldsV1" "f:data" dict .) dict }}
{{- $key := trimPrefix "f:" $field }}
{{- if not (or (eq $field ".") (hasKey $data $key)) }}{{ $leftovers = append $leftovers $key }}{{ end }}
{{- end }}
{{- end }}
{{- if or $data $leftovers }}
data:
  {{- range uniq $leftovers }}
  {{ quote . }}: null
  {{- end }}
  {{- range $key, $value := $data }}
  {{ quote $key }}: {{ kindIs "string" $value | ternary $value (toJson $value) | quote }}
  {{- end }}
{{- else if eq $suffix "deployment" }}
{{- /* Without the field, an upgrade that removes the chart's last key would delete others' keys too. */}}
data: {}
{{- end }}
{{- end }}
{{- end }}
