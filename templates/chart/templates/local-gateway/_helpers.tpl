{{/*
The cluster-local gateway that the chart creates for Gateway API, or nothing. Only Envoy Gateway and
Istio get one, because another implementation could give a second Gateway a public address.
*/}}
{{- define "ingressctl.localGateway.api" -}}
{{- $ingress := include "ingressctl.localGateway.kserveIngress" . | fromJson -}}
{{- $name := printf "%s-local" (include "ingressctl.gatewayResource.name" . | trunc 57) -}}
{{- $namespace := include (.Values.configuration.create | ternary "ingressctl.gatewayNamespace" "ingressctl.configNamespace") . -}}
{{- $installed := include "ingressctl.localGateway.installed" (list . "gateway.networking.k8s.io/v1/Gateway" $namespace $name) | fromJson -}}
{{- $className := "" -}}
{{- if include "ingressctl.gatewayResource.has" (list . "gateway_api") -}}
{{- $className = .Values.gatewayResource.className -}}
{{- else if and (include "ingressctl.localGateway.isNeededBesideKServe" (list . $installed)) (has "gateway_api" .Values.providers) -}}
{{- $className = .Values.gatewayResource.className | default (dig "spec" "gatewayClassName" "" $installed) -}}
{{- if and (not $className) (or $ingress.enableGatewayApi (eq .Values.provider "gateway_api")) (contains "/" ($ingress.kserveIngressGateway | default "")) -}}
{{- $public := include "ingressctl.localGateway.lookup" (list . "gateway.networking.k8s.io/v1/Gateway" (dir $ingress.kserveIngressGateway) (base $ingress.kserveIngressGateway)) | fromJson -}}
{{- $className = dig "spec" "gatewayClassName" "" $public -}}
{{- end -}}
{{- end -}}
{{- if $className -}}
{{- $class := include "ingressctl.localGateway.lookup" (list . "gateway.networking.k8s.io/v1/GatewayClass" "" $className) | fromJson -}}
{{- $usual := dict "eg" "gateway.envoyproxy.io/gatewayclass-controller" "istio" "istio.io/gateway-controller" -}}
{{- $controller := dig "spec" "controllerName" (get $usual $className) $class -}}
{{- $isNamed := eq (.Values.configuration.ingress.gatewayImplementation | default "") "envoy-gateway" -}}
{{- $found := dict "name" $name "namespace" $namespace "className" $className -}}
{{- $watched := .Values.namespaces | default (list $namespace .Values.gatewayResource.proxyNamespace) -}}
{{- $hasOther := .Values.configuration.ingress.localGateway | default (printf "%s/%s" $namespace $name) | ne (printf "%s/%s" $namespace $name) -}}
{{- $isWanted := and .Values.localGateway.create (not .Values.knativeServing.enabled) (not $hasOther) (has $namespace $watched) -}}
{{- if or $isNamed (eq $controller $usual.eg) -}}
{{- $parameters := dig "spec" "parametersRef" dict $class -}}
{{- $proxy := dict -}}
{{- if eq (get $parameters "kind") "EnvoyProxy" -}}
{{- $proxy = include "ingressctl.localGateway.lookup" (list . "gateway.envoyproxy.io/v1alpha1/EnvoyProxy" (get $parameters "namespace") $parameters.name) | fromJson | dig "spec" dict -}}
{{- end -}}
{{- $isClassKnown := not (or (empty $class) (and $parameters (empty $proxy))) -}}
{{- $home := .Values.gatewayResource.proxyNamespace -}}
{{- $hasHome := or (not $class) (include "ingressctl.localGateway.lookup" (list . "v1/Namespace" "" $home) | fromJson) -}}
{{- $inherited := dig "provider" "kubernetes" dict $proxy -}}
{{- /* One that is installed has callers, so it stays, and overrides what the class patches. */ -}}
{{- $isSafe := and (not $proxy.mergeGateways) (or $installed (not (include "ingressctl.localGateway.mayBeExposed" $inherited))) -}}
{{- if or (include "ingressctl.serving.envoyGateways" .) (and $isWanted $hasHome (has $home $watched) $isSafe) -}}
{{- $service := printf "%s-local" (include "ingressctl.outsideName" . | trunc 56 | trimSuffix "-") -}}
{{- merge $found (dict "implementation" "envoy-gateway" "service" $service "host" (printf "%s.%s.%s" $service $home (include "ingressctl.serviceDomain" .)) "inherited" $inherited "isClassKnown" $isClassKnown) | toJson -}}
{{- end -}}
{{- else if and $isWanted (eq $controller $usual.istio) -}}
{{- merge $found (dict "implementation" "istio" "host" (printf "%s-%s.%s.%s" $name $className $namespace (include "ingressctl.serviceDomain" .))) | toJson -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The Istio Gateway for cluster-local hosts, or nothing. Its Service must be beside Istio's pods. */}}
{{- define "ingressctl.localGateway.istio" -}}
{{- $selector := .Values.gatewayResource.selector | default (dict "istio" "ingressgateway") -}}
{{- $name := printf "%s-local" (include "ingressctl.outsideName" . | trunc 57) -}}
{{- $installed := include "ingressctl.localGateway.installed" (list . "networking.istio.io/v1/Gateway" (include "ingressctl.configNamespace" .) $name) | fromJson -}}
{{- if include "ingressctl.gatewayResource.has" (list . "istio") -}}
{{- if or .Values.knativeServing.enabled (and .Values.localGateway.create .Values.gatewayResource.namespace) -}}
{{- merge (include "ingressctl.serving.istioLocalGateway" . | fromYaml) (dict "selector" $selector) | toJson -}}
{{- end -}}
{{- else if and (include "ingressctl.localGateway.isNeededBesideKServe" (list . $installed)) (has "istio" .Values.providers) (not (include "ingressctl.localGateway.api" .)) -}}
{{- $namespace := .Values.gatewayResource.namespace | default "istio-system" -}}
{{- $public := include "ingressctl.localGateway.lookup" (list . "v1/Service" $namespace "istio-ingressgateway") | fromJson -}}
{{- if and (or $public .Values.gatewayResource.namespace) (has $namespace (.Values.namespaces | default (list $namespace))) -}}
{{- $selector = .Values.gatewayResource.selector | default (dig "spec" "selector" $selector $public) -}}
{{- dict "name" $name "namespace" (include "ingressctl.configNamespace" .) "serviceNamespace" $namespace "selector" $selector "service" (printf "%s.%s.%s" $name $namespace (include "ingressctl.serviceDomain" .)) | toJson -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/*
"true" if a release that writes routes under KServe's ConfigMap needs a local gateway of its own: it
has one already, or the ConfigMap names none that exists. The argument is (list ROOT INSTALLED).

A dry run creates none, but must not delete one, since aliases still lead to it. So a dry run that
cannot read the cluster renders it too.
*/}}
{{- define "ingressctl.localGateway.isNeededBesideKServe" -}}
{{- $root := first . -}}
{{- $values := $root.Values -}}
{{- $addsAliases := include "ingressctl.addsAliases" $root -}}
{{- $writesAliases := and (or $addsAliases (has "routes" $values.write)) (ne $values.compat "kserve") -}}
{{- if and $values.localGateway.create $writesAliases (not $values.configuration.create) -}}
{{- $ingress := include "ingressctl.localGateway.kserveIngress" $root | fromJson -}}
{{- /* Only with Gateway API does KServe itself run canaries, which aliases could extend. */ -}}
{{- $hasUse := or (not $addsAliases) $ingress.enableGatewayApi $values.gatewayResource.className $values.gatewayResource.namespace -}}
{{- $host := $ingress.localGatewayService | default "" | splitList "." -}}
{{- $exists := and (gt (len $host) 1) (include "ingressctl.localGateway.lookup" (list $root "v1/Service" (index $host 1) (first $host)) | fromJson) -}}
{{- if or (last .) (and $values.beside $hasUse (not $exists) (not (and $values.dryRun $ingress))) }}true{{ end -}}
{{- end -}}
{{- end -}}

{{/* Like ingressctl.localGateway.lookup, but {} for an object that is not this release's. */}}
{{- define "ingressctl.localGateway.installed" -}}
{{- $object := include "ingressctl.localGateway.lookup" . | fromJson -}}
{{- include "ingressctl.isForeign" (dict "root" (first .) "object" $object) | empty | ternary $object dict | toJson -}}
{{- end -}}

{{/* The key `ingress` of KServe's ConfigMap. */}}
{{- define "ingressctl.localGateway.kserveIngress" -}}
{{- $stored := include "ingressctl.localGateway.lookup" (list . "v1/ConfigMap" (include "ingressctl.configNamespace" .) "inferenceservice-config") | fromJson -}}
{{- dig "data" "ingress" "{}" $stored -}}
{{- end -}}

{{/*
A stored object as JSON, or {} if it is missing or may not be read. The argument is
(list ROOT APIVERSION/KIND NAMESPACE NAME).
*/}}
{{- define "ingressctl.localGateway.lookup" -}}
{{- $root := first . -}}
{{- $kind := index . 1 -}}
{{- $mayLook := or (not $root.Values.namespaces) $root.Values.clusterScopedReads -}}
{{- $isServed := or (hasPrefix "v1/" $kind) ($root.Capabilities.APIVersions.Has $kind) -}}
{{- if and $mayLook $isServed }}{{ lookup (dir $kind) (base $kind) (index . 2) (index . 3) | toJson }}{{ else }}{}{{ end -}}
{{- end -}}

{{/* The label and the annotation by which the controller finds a gateway beside KServe's ConfigMap. */}}
{{- define "ingressctl.localGateway.metadata" -}}
{{- $metadata := include "ingressctl.gatewayResource.metadata" .root | fromYaml -}}
{{- /* Those of a public Gateway API Gateway may ask for a load balancer. */ -}}
{{- if not .inherits }}{{ $_ := unset $metadata "annotations" }}{{ end -}}
{{- $own := dict "labels" (dict "ingressctl.dev/local-gateway" "true") "annotations" (merge (dict "ingressctl.dev/local-gateway-service" .host) (.annotations | default dict)) -}}
{{- merge $own $metadata | toYaml -}}
{{- end -}}

{{/* The ports at which gRPC clients reach an alias as they reach the predictor's own Service. */}}
{{- define "ingressctl.localGateway.grpcPorts" -}}
{{- range without (.root.Values.localGateway.grpcPorts | toStrings) "80" "81" }}
- {name: grpc-{{ . }}, port: {{ . }}, targetPort: {{ $.target }}}
{{- end }}
{{- end -}}

{{/* Refuse to delete a local gateway that aliases lead to. Their callers would fail until DNS changes. */}}
{{- define "ingressctl.check.localGatewayRemovals" -}}
{{- $home := include "ingressctl.configNamespace" . -}}
{{- $candidates := list ((include "ingressctl.localGateway.kserveIngress" . | fromJson).localGateway | default "") -}}
{{- range list "ingressctl.gatewayResource.name" "ingressctl.outsideName" -}}
{{- $candidates = append $candidates (printf "%s/%s-local" $home (include . $ | trunc 57)) -}}
{{- end -}}
{{- $kinds := dict "istio" "networking.istio.io/v1/Gateway" "gateway_api" "gateway.networking.k8s.io/v1/Gateway" -}}
{{- range $provider, $helper := dict "istio" "ingressctl.localGateway.istio" "gateway_api" "ingressctl.localGateway.api" -}}
{{- $kept := include $helper $ | default "{}" | fromJson -}}
{{- range $candidate := without (compact (uniq $candidates)) (printf "%v/%v" $kept.namespace $kept.name) -}}
{{- if include "ingressctl.localGateway.installed" (list $ (get $kinds $provider) (dir $candidate) (base $candidate)) | fromJson -}}
{{- $routes := include "ingressctl.storedRoutes" (dict "root" $ "provider" $provider "gateway" $candidate) | splitList " " | compact -}}
{{- with include "ingressctl.localGateway.aliasCalls" (dict "root" $ "routes" $routes) | splitList "\n" | compact -}}
{{- $problem := printf "this upgrade would delete the cluster-local Gateway %s, through which %s" $candidate (first .) -}}
{{- $remedy := "Keep localGateway.create and gatewayResource as they are, or first make the edits that `ingressctl check --setup kserve --against cluster` prints" -}}
{{- fail (printf "%s. %s. To delete it anyway, add --set 'allowRemoval={gatewayResource}'" $problem $remedy) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/*
One line for each known call of an alias whose route is in `routes`, a list of KIND/NAMESPACE/NAME.
A service that publishes its alias, or asks for it with the annotation, stands for its clients.
*/}}
{{- define "ingressctl.localGateway.aliasCalls" -}}
{{- $aliases := list -}}
{{- range .routes }}{{ $aliases = append $aliases (printf "%s.%s" (base .) (base (dir .))) }}{{ end -}}
{{- $kinds := list "serving.kserve.io/v1beta1/InferenceService" "serving.kserve.io/v1alpha1/InferenceGraph" "serving.knative.dev/v1beta1/DomainMapping" "apps/v1/Deployment" "apps/v1/StatefulSet" -}}
{{- range $kind := $kinds -}}
{{- if and $aliases (or (hasPrefix "apps/" $kind) ($.root.Capabilities.APIVersions.Has $kind)) -}}
{{- range $namespace := $.root.Values.namespaces | default (list "") -}}
{{- range $object := (lookup (dir $kind) (base $kind) $namespace "").items -}}
{{- $meta := $object.metadata -}}
{{- $caller := printf "%s %s/%s" (base $kind) $meta.namespace $meta.name -}}
{{- $pattern := `[a-z0-9-]+-incluster(\.[a-z0-9-]+)?` -}}
{{- range regexFindAll $pattern (toJson $object.spec) -1 -}}
{{- $host := contains "." . | ternary . (printf "%s.%s" . $meta.namespace) -}}
{{- if has $host $aliases }}{{ printf "%s calls %s\n" $caller $host }}{{ end -}}
{{- end -}}
{{- $own := printf "%s-incluster.%s" $meta.name $meta.namespace -}}
{{- $isRequested := has (dig "annotations" "ingressctl.dev/split-in-cluster" "" $meta | lower) (list "true" "gateway") -}}
{{- $isPublished := dig "status" "address" dict $object | toJson | contains $own -}}
{{- if and (has $own $aliases) (or $isRequested $isPublished) }}{{ printf "the clients of %s call %s\n" $caller $own }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
