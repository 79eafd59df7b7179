{{/* Space-separated list of the release's components without which requests fail. */}}
{{- define "ingressctl.components" -}}
{{- $found := list -}}
{{- if include "ingressctl.activator.enabled" . }}{{ $found = append $found "activator" }}{{ end -}}
{{- if .Values.gateway.enabled }}{{ $found = append $found "gateway" }}{{ end -}}
{{- if .Values.gateway.secondHop.enabled }}{{ $found = append $found "secondHop" }}{{ end -}}
{{- if .Values.gatewayResource.create }}{{ $found = append $found "gatewayResource" }}{{ end -}}
{{- if and (has "rollouts" .Values.write) (not .Values.dryRun) }}{{ $found = append $found "rollouts" }}{{ end -}}
{{- join " " $found -}}
{{- end -}}

{{/* The same list for the installed release. It is empty if Helm does not read the cluster. */}}
{{- define "ingressctl.installedComponents" -}}
{{- $name := include "ingressctl.fullname" . -}}
{{- $annotations := lookup "apps/v1" "Deployment" .Release.Namespace $name | dig "metadata" "annotations" dict -}}
{{- if hasKey $annotations "ingressctl.dev/components" -}}
{{- get $annotations "ingressctl.dev/components" -}}
{{- else if $annotations -}}
{{- /* Releases up to 0.3.0 did not record them. */ -}}
{{- range list "activator" "gateway" -}}
{{- if lookup "apps/v1" "Deployment" $.Release.Namespace (printf "%s-%s" $name .) }}{{ . }} {{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Refuse an upgrade that removes a component which existing services need. */}}
{{- define "ingressctl.check.removals" -}}
{{- $installed := include "ingressctl.installedComponents" . | splitList " " | compact -}}
{{- $kept := concat (include "ingressctl.components" . | splitList " ") .Values.allowRemoval -}}
{{- /* After a move to Ingress, no service needs the Gateway. ingressctl.check.moves counts its routes. */ -}}
{{- if eq .Values.provider "ingress" }}{{ $kept = append $kept "gatewayResource" }}{{ end -}}
{{- $settings := dict "activator" "knativeServing.enabled" "gateway" "gateway.enabled" "gatewayResource" "gatewayResource.create" -}}
{{- if has "secondHop" $installed }}{{ $_ := set $settings "gateway" "gateway.secondHop.enabled" }}{{ end -}}
{{- /* A hook releases the services that had rollouts; see rollouts/release-job.yaml. 0.12.0 also recorded the webhook. */ -}}
{{- range $component := without $installed "secondHop" "rollouts" "webhook" -}}
{{- if not (has $component $kept) -}}
{{- $isHop := and (eq $component "gateway") (has "secondHop" $installed) -}}
{{- $users := include "ingressctl.users" (dict "root" $ "component" ($isHop | ternary "secondHop" $component)) | splitList " " | compact -}}
{{- if $users -}}
{{- $problem := printf "this upgrade would remove the %s, which %d object(s) still need, such as %s" $component (len $users) (first $users) -}}
{{- $remedy := printf "Set %s=true in your values file; `helm get values %s -n %s` shows the current values" (get $settings $component) $.Release.Name $.Release.Namespace -}}
{{- fail (printf "%s. %s. To remove it anyway, add --set 'allowRemoval={%s}'" $problem $remedy $component) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Space-separated list of the objects in the watched namespaces that need a `component`. */}}
{{- define "ingressctl.users" -}}
{{- $models := list "serving.kserve.io/v1beta1/InferenceService" "serving.kserve.io/v1alpha1/InferenceGraph" -}}
{{- $routed := append $models "serving.knative.dev/v1/Route" -}}
{{- $kinds := dict
  "activator" (list "serving.knative.dev/v1/Service" "serving.knative.dev/v1/Configuration")
  "gateway" $routed
  "gatewayResource" $routed
  "secondHop" (concat $routed (list "serving.kserve.io/v1alpha1/LLMInferenceService")) -}}
{{- $hopKeys := `"ingressctl\.dev/(api-keys|jwt|rate-limit|models)":` -}}
{{- range $kind := get $kinds .component -}}
{{- if $.root.Capabilities.APIVersions.Has $kind -}}
{{- range $namespace := $.root.Values.namespaces | default (list "") -}}
{{- range (lookup (dir $kind) (base $kind) $namespace "").items -}}
{{- if or (ne $.component "secondHop") (regexMatch $hopKeys (toJson .metadata.annotations)) -}}
{{- printf "%s/%s/%s " (base $kind) .metadata.namespace .metadata.name -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
