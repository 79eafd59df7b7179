{{/* A move between providers; see docs/guides/move-gateways.md. */}}

{{/* Space-separated list of `provider` and the additional providers of either mode. */}}
{{- define "ingressctl.providersInUse" -}}
{{- $listed := .Values.configuration.ingress.additionalProviders | default list -}}
{{- if kindIs "map" $listed -}}
{{- $listed = concat ($listed.Standard | default list) ($listed.Knative | default list) -}}
{{- else if not (kindIs "slice" $listed) -}}
{{- fail "configuration.ingress.additionalProviders must be a list, such as [gateway_api]" -}}
{{- end -}}
{{- prepend $listed .Values.provider | compact | uniq | join " " -}}
{{- end -}}

{{- define "ingressctl.check.additionalProviders" -}}
{{- $used := include "ingressctl.providersInUse" . | splitList " " | compact -}}
{{- if not .Values.configuration.create -}}
{{- fail "configuration.ingress.additionalProviders needs configuration.create; with KServe's ConfigMap, set ingress.additionalProviders there" -}}
{{- end -}}
{{- range $used -}}
{{- if eq . "envoy" -}}
{{- fail "configuration.ingress.additionalProviders: provider envoy cannot serve beside another, because it writes no route objects" -}}
{{- else if not (has . $.Values.providers) -}}
{{- fail (printf "additional provider %s is not among providers: add it to that list to grant its RBAC permissions" .) -}}
{{- end -}}
{{- end -}}
{{- if and .Values.knativeServing.enabled (has "istio" $used) (has "gateway_api" $used) -}}
{{- $classes := .Values.knative.ingressClasses -}}
{{- if not (and (has "istio" $classes) (has "gateway-api" $classes)) -}}
{{- fail "a move in Knative mode needs istio and gateway-api in knative.ingressClasses: list the current class first" -}}
{{- else if and (eq .Values.provider "istio") (ne (first $classes) "istio") -}}
{{- fail "provider istio serves in-cluster addresses at Istio's local gateway, so it needs istio first in knative.ingressClasses: change the class while provider is gateway_api" -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/*
Leave out the previous ingress class once a move has removed its provider. The first class is the
one in use, and `ingressctl.check.providerRemovals` refuses the step while the provider has routes.
*/}}
{{- define "ingressctl.dropPreviousClasses" -}}
{{- $providerByClass := include "ingressctl.providerByClass" . | fromYaml -}}
{{- range rest .Values.knative.ingressClasses -}}
{{- if not (has (get $providerByClass .) $.Values.providers) -}}
{{- $_ := set $.Values.knative "ingressClasses" (without $.Values.knative.ingressClasses .) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* "true" if `labels` satisfy the label `selector`, such as "team=a,stage in (live,test),!old". */}}
{{- define "ingressctl.selects" -}}
{{- $isSelected := true -}}
{{- range regexFindAll `[^,(]+(\([^)]*\))?` .selector -1 -}}
{{- $key := regexFind `[^\s!=(]+` . -}}
{{- $values := regexReplaceAll `^[^=(]*(=+|\()|[\s)]` . "" | splitList "," -}}
{{- $hasMatch := and (hasKey $.labels $key) (or (not (regexMatch `[=(]` .)) (has (get $.labels $key) $values)) -}}
{{- if eq $hasMatch (regexMatch `!|\snotin\s*\(` .) }}{{ $isSelected = false }}{{ end -}}
{{- end -}}
{{- if $isSelected }}true{{ end -}}
{{- end -}}

{{/*
"true" if the installed controller, whose flags are `args`, reconciles the owner of a `route`.
All releases use the same field managers, so only their kinds, classes and selectors tell them apart.
*/}}
{{- define "ingressctl.ownsRoute" -}}
{{- $flags := dict -}}
{{- range .args }}{{ $flag := splitn "=" 2 . }}{{ $_ := set $flags $flag._0 ($flag._1 | default "") }}{{ end -}}
{{- $reference := first (.route.metadata.ownerReferences | default list) | default dict -}}
{{- $kind := lower ($reference.kind | default "") | replace "ingress" "kingress" -}}
{{- $controllers := get $flags "--controllers" | lower | splitList "," | compact -}}
{{- $isListed := or (has $kind $controllers) (not (regexMatch `(^|,)[^-]` (join "," $controllers))) -}}
{{- $isOwn := and $isListed (not (has (print "-" $kind) $controllers)) (contains "routes" (get $flags "--write")) -}}
{{- $selector := get $flags "--selector" -}}
{{- if and $isOwn $reference (or $selector (eq $kind "kingress")) -}}
{{- with lookup $reference.apiVersion $reference.kind $.route.metadata.namespace $reference.name -}}
{{- $isOwn = include "ingressctl.selects" (dict "selector" $selector "labels" (.metadata.labels | default dict)) -}}
{{- end -}}
{{- if and (eq $kind "kingress") (not (get $flags "--knative-ingress-class")) }}{{ $isOwn = false }}{{ end -}}
{{- end -}}
{{- if $isOwn }}true{{ end -}}
{{- end -}}

{{/* The flags of the installed controller, as a JSON list. */}}
{{- define "ingressctl.installedArgs" -}}
{{- $args := list -}}
{{- range lookup "apps/v1" "Deployment" .Release.Namespace (include "ingressctl.fullname" .) | dig "spec" "template" "spec" "containers" list -}}
{{- if eq .name "controller" }}{{ $args = .args }}{{ end -}}
{{- end -}}
{{- toJson $args -}}
{{- end -}}

{{/* Space-separated list of a `provider`'s generated routes: those at a `gateway`, or else this release's. */}}
{{- define "ingressctl.storedRoutes" -}}
{{- $kinds := dict "ingress" "networking.k8s.io/v1/Ingress" "istio" "networking.istio.io/v1/VirtualService" "gateway_api" "gateway.networking.k8s.io/v1/HTTPRoute" -}}
{{- $kinds = merge $kinds (dict "contour" "projectcontour.io/v1/HTTPProxy" "openshift" "route.openshift.io/v1/Route" "traefik" "traefik.io/v1alpha1/IngressRoute") -}}
{{- $kind := get $kinds .provider -}}
{{- $args := include "ingressctl.installedArgs" .root | fromJsonArray -}}
{{- $namespaces := list -}}
{{- range $args }}{{ if hasPrefix "--namespace=" . }}{{ $namespaces = append $namespaces (trimPrefix "--namespace=" .) }}{{ end }}{{ end -}}
{{- if and $kind (.root.Capabilities.APIVersions.Has $kind) -}}
{{- range $namespace := $namespaces | default (list "") -}}
{{- range $route := (lookup (dir $kind) (base $kind) $namespace "").items -}}
{{- $gateways := $route.spec.gateways | default list -}}
{{- range $route.spec.parentRefs -}}
{{- $gateways = append $gateways (printf "%s/%s" (.namespace | default $route.metadata.namespace) .name) -}}
{{- end -}}
{{- if contains `"manager":"ingressctl` (toJson $route.metadata.managedFields) -}}
{{- /* The deletion of a Gateway breaks its routes, whichever release wrote them. */ -}}
{{- if or (has $.gateway $gateways) (and (not $.gateway) (include "ingressctl.ownsRoute" (dict "args" $args "route" $route))) -}}
{{- printf "%s/%s/%s " (base $kind) $route.metadata.namespace $route.metadata.name -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Refuse to delete a Gateway that has routes. The mass-change guard cannot hold what Helm deletes. */}}
{{- define "ingressctl.check.gatewayRemovals" -}}
{{- $stored := lookup "v1" "ConfigMap" (include "ingressctl.configNamespace" .) "inferenceservice-config" | dig "data" "ingress" "{}" | fromJson -}}
{{- $desired := printf "%s/%s" (include "ingressctl.gatewayNamespace" .) (include "ingressctl.gatewayResource.name" .) -}}
{{- $apis := dict "istio" "networking.istio.io/v1" "gateway_api" "gateway.networking.k8s.io/v1" -}}
{{- range $provider, $name := dict "istio" (get $stored "ingressGateway") "gateway_api" (get $stored "kserveIngressGateway") -}}
{{- $isKept := and (include "ingressctl.gatewayResource.has" (list $ $provider)) (eq $name $desired) -}}
{{- $isChartName := hasSuffix (include "ingressctl.fullname" $) $name -}}
{{- if and $isChartName (not $isKept) ($.Capabilities.APIVersions.Has (get $apis $provider)) -}}
{{- $gateway := lookup (get $apis $provider) "Gateway" (dir $name) (base $name) -}}
{{- if and $gateway (not (include "ingressctl.isForeign" (dict "root" $ "object" $gateway))) -}}
{{- with include "ingressctl.storedRoutes" (dict "root" $ "provider" $provider "gateway" $name) | splitList " " | compact -}}
{{- $problem := printf "this upgrade would delete the %s Gateway %s, which still has %d route(s), such as %s" $provider $name (len .) (first .) -}}
{{- $remedy := printf "Keep %s in gatewayResource.providers, and gatewayResource.namespace as it is, until they are gone; see docs/guides/move-gateways.md" $provider -}}
{{- fail (printf "%s. %s. To delete it anyway, add --set 'allowRemoval={gatewayResource}'" $problem $remedy) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Refuse to disable a provider that has routes, which would then follow no edit and never close. */}}
{{- define "ingressctl.check.providerRemovals" -}}
{{- range $provider := include "ingressctl.installedArgs" . | regexFind `--providers=[^"]*` | trimPrefix "--providers=" | splitList "," | compact -}}
{{- if not (has $provider $.Values.providers) -}}
{{- with include "ingressctl.storedRoutes" (dict "root" $ "provider" $provider "gateway" "") | splitList " " | compact -}}
{{- $problem := printf "this upgrade would disable provider %s, which still has %d route(s), such as %s" $provider (len .) (first .) -}}
{{- fail (printf "%s. Keep it in providers until the controller has deleted them. To leave them behind, add --set 'allowRemoval={provider}'" $problem) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "ingressctl.check.moves" -}}
{{- if .Values.configuration.ingress.additionalProviders -}}
{{- include "ingressctl.check.additionalProviders" . -}}
{{- else if and .Values.knativeServing.enabled .Values.provider (gt (len (.Values.gatewayResource.providers | default list)) 1) -}}
{{- if ne .Values.provider (include "ingressctl.serving.classProvider" .) -}}
{{- fail (printf "provider %s cannot serve Knative mode alone while the ingress class is %s: change knative.ingressClasses before you remove configuration.ingress.additionalProviders" .Values.provider (first .Values.knative.ingressClasses)) -}}
{{- end -}}
{{- end -}}
{{- $hadGateway := contains "gatewayResource" (include "ingressctl.installedComponents" .) -}}
{{- if and $hadGateway (not (has "gatewayResource" .Values.allowRemoval)) -}}
{{- include "ingressctl.check.gatewayRemovals" . -}}
{{- end -}}
{{- if and .Release.IsUpgrade (not (has "gatewayResource" .Values.allowRemoval)) -}}
{{- include "ingressctl.check.localGatewayRemovals" . -}}
{{- end -}}
{{- if not (or .Values.dryRun (has "provider" .Values.allowRemoval)) -}}
{{- include "ingressctl.check.providerRemovals" . -}}
{{- end -}}
{{- end -}}
