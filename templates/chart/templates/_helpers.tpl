{{/* Shared names, labels and RBAC rule selection. */}}

{{/* Fill in the values of files/defaults.yaml. Include this before reading any of them. */}}
{{- define "ingressctl.applyDefaults" -}}
{{- $_ := mergeOverwrite .Values (mergeOverwrite (.Files.Get "files/defaults.yaml" | fromYaml) (deepCopy .Values)) -}}
{{- /* A dry run must reject nothing, and a network layer for Knative has nothing to admit. */ -}}
{{- $isNetworkLayer := and (eq (join " " .Values.controllers) "kingress") (not .Values.knativeServing.enabled) (eq (join " " .Values.write) "routes") -}}
{{- if or .Values.dryRun $isNetworkLayer }}{{ $_ := set .Values.webhook "enabled" false }}{{ end -}}
{{- if .Values.knativeServing.enabled }}{{ include "ingressctl.serving.applyDefaults" . }}{{ end -}}
{{- if .Values.gateway.secondHop.enabled }}{{ include "ingressctl.gateway.applySecondHop" . }}{{ end -}}
{{- if and .Values.gatewayResource.providers .Values.knative.ingressClasses }}{{ include "ingressctl.dropPreviousClasses" . }}{{ end -}}
{{- end -}}

{{- define "ingressctl.fullname" -}}
{{- if contains .Chart.Name .Release.Name -}}
{{- .Release.Name | trunc 40 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name .Chart.Name | trunc 40 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{/* Name for objects outside the release namespace, prefixed with it to avoid collisions. */}}
{{- define "ingressctl.outsideName" -}}
{{- printf "%s-%s" .Release.Namespace (include "ingressctl.fullname" .) -}}
{{- end -}}

{{- define "ingressctl.serviceAccountName" -}}
{{- .Values.serviceAccount.name | default (include "ingressctl.fullname" .) -}}
{{- end -}}

{{- define "ingressctl.configNamespace" -}}
{{- if and (eq .Values.configNamespace "kserve") (not .Values.configuration.create) -}}
{{- include "ingressctl.kserve.configNamespace" . -}}
{{- else -}}
{{- .Values.configNamespace | default .Release.Namespace -}}
{{- end -}}
{{- end -}}

{{- define "ingressctl.image" -}}
{{- printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) -}}
{{- with .Values.image.digest }}@{{ . }}{{ end -}}
{{- end -}}

{{/*
Return `image`, or its name without docker.io/ if the stored `object` (the arguments of a lookup)
has that name and the running controller would take the longer one for a new image. It stays the
leader during the upgrade, and would restart the models.
*/}}
{{- define "ingressctl.modelImage" -}}
{{- $short := trimPrefix "docker.io/" .image -}}
{{- $controller := lookup "apps/v1" "Deployment" .root.Release.Namespace (include "ingressctl.fullname" .root) -}}
{{- $stored := "" -}}
{{- if and $controller (not (dig "metadata" "annotations" "ingressctl.dev/keeps-image-names" "" $controller)) -}}
{{- $stored = lookup (index .object 0) (index .object 1) (index .object 2) (index .object 3) | toJson -}}
{{- end -}}
{{- contains (printf "\"%s" $short) $stored | ternary $short .image -}}
{{- end -}}

{{/* Fixed across releases because the controller's certificate is issued for this name. */}}
{{- define "ingressctl.xdsService" -}}ingressctl-xds{{- end -}}
{{- define "ingressctl.xdsReplicas" -}}ingressctl-xds-replicas{{- end -}}

{{- define "ingressctl.selector" -}}
app.kubernetes.io/name: {{ .root.Chart.Name }}
app.kubernetes.io/instance: {{ .root.Release.Name }}
app.kubernetes.io/component: {{ .component }}
{{- end -}}

{{/* The chart's own labels, and those of commonLabels that do not collide with them. */}}
{{- define "ingressctl.labels" -}}
{{- $own := include "ingressctl.ownLabels" . -}}
{{ $own }}
{{- range $key, $value := .root.Values.commonLabels }}
{{- if not (hasKey (fromYaml $own) $key) }}
{{ quote $key }}: {{ quote $value }}
{{- end }}
{{- end }}
{{- end -}}

{{/* The labels of an object that has `extra` labels in the values, which win. */}}
{{- define "ingressctl.labelsWith" -}}
{{- mergeOverwrite (include "ingressctl.labels" . | fromYaml) (.extra | default dict) | toYaml -}}
{{- end -}}

{{- define "ingressctl.ownLabels" -}}
{{ include "ingressctl.selector" . }}
app.kubernetes.io/version: {{ .root.Chart.AppVersion | quote }}
app.kubernetes.io/part-of: {{ .root.Chart.Name }}
app.kubernetes.io/managed-by: {{ .root.Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .root.Chart.Name .root.Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_." }}
{{- end -}}

{{/* The provider that serves each of Knative's ingress classes. */}}
{{- define "ingressctl.providerByClass" -}}
{istio: istio, gateway-api: gateway_api, contour: contour, kourier: envoy}
{{- end -}}

{{/* "true" if the release adds aliases to the routes that KServe writes. */}}
{{- define "ingressctl.addsAliases" -}}
{{- if and .Values.providers (not (without .Values.write "rollouts")) }}true{{ end -}}
{{- end -}}

{{/* "true" if the controller watches Knative. With rollouts it always does, so that no plan is ignored. */}}
{{- define "ingressctl.watchesKnative" -}}
{{- include "ingressctl.applyDefaults" . -}}
{{- if or .Values.knative.enabled (has "rollouts" .Values.write) }}true{{ end -}}
{{- end -}}

{{/* Space-separated list of the enabled features, as named in rights.yaml. */}}
{{- define "ingressctl.features" -}}
{{- include "ingressctl.applyDefaults" . -}}
{{- $on := .Values.write -}}
{{- if without .Values.write "rollouts" }}{{ $on = append $on "objects" }}{{ end -}}
{{- if include "ingressctl.addsAliases" . }}{{ $on = append $on "aliases" }}{{ end -}}
{{- range .Values.providers }}{{ $on = append $on (printf "provider:%s" .) }}{{ end -}}
{{- if gt (len (without (uniq .Values.providers) "envoy")) 1 }}{{ $on = append $on "moves" }}{{ end -}}
{{- if not .Values.dryRun }}{{ $on = append $on "writes" }}{{ end -}}
{{- if include "ingressctl.watchesKnative" . }}{{ $on = append $on "knative" }}{{ end -}}
{{- if .Values.knativeServing.enabled }}{{ $on = append $on "serving" }}{{ end -}}
{{- if .Values.gateway.secondHop.enabled }}{{ $on = append $on "second-hop" }}{{ end -}}
{{- if .Values.llmServices.enabled }}{{ $on = append $on "llm-services" }}{{ end -}}
{{- if .Values.leaderElection }}{{ $on = append $on "leader" }}{{ end -}}
{{- range .Values.knative.ingressClasses }}{{ $on = concat $on (list "kingress" (printf "kingress:%s" .)) }}{{ end -}}
{{- if include "ingressctl.gateway.tlsNamespaces" . }}{{ $on = append $on "gateway-tls" }}{{ end -}}
{{- if .Values.webhook.enabled }}{{ $on = append $on (include "ingressctl.webhook.features" .) }}{{ end -}}
{{- join " " $on -}}
{{- end -}}

{{/* Return "true" if `on` contains every feature in `wanted`. */}}
{{- define "ingressctl.covers" -}}
{{- $on := .on -}}
{{- $missing := "" -}}
{{- range .wanted }}{{ if not (has . $on) }}{{ $missing = . }}{{ end }}{{ end -}}
{{- if not $missing }}true{{ end -}}
{{- end -}}

{{/* Render the rules of `role` that the enabled features (`on`) require, limited to `scopes`. */}}
{{- define "ingressctl.rules" -}}
{{- $given := . -}}
{{- range .role.blocks }}
{{- if and (has .namespaced $given.scopes) (include "ingressctl.covers" (dict "on" $given.on "wanted" .when)) }}
{{ toYaml .rules }}
{{- end }}
{{- end }}
{{- end -}}

{{/* The memory limit of `resources` in bytes, or 0 if there is none. `path` names their parent value. */}}
{{- define "ingressctl.memoryLimit" -}}
{{- $quantity := dig "limits" "memory" 0 (.resources | default dict) | default 0 | toString -}}
{{- $number := regexFind "^[+]?[0-9.]+([eE][-+]?[0-9]+)?" $quantity -}}
{{- $units := dict "" 1 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 -}}
{{- $factor := get $units (trimPrefix $number $quantity) -}}
{{- if not (and $number $factor) -}}
{{- fail (printf "%s.resources.limits.memory: cannot parse %q; use a quantity such as 512Mi or 1Gi" .path $quantity) -}}
{{- end -}}
{{- mulf $number $factor | int64 -}}
{{- end -}}

{{/* Security contexts that satisfy the restricted Pod Security Standard. */}}
{{- define "ingressctl.podSecurity" -}}
{{- $context := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") -}}
{{- $isDetected := .Capabilities.APIVersions.Has "security.openshift.io/v1" -}}
{{- if not (kindIs "bool" .Values.openShift | ternary .Values.openShift $isDetected) -}}
{{- range list "runAsUser" "runAsGroup" "fsGroup" }}{{ $_ := set $context . 65532 }}{{ end -}}
{{- end -}}
{{- include "ingressctl.override" (list $context .Values.podSecurityContext) -}}
{{- end -}}

{{- define "ingressctl.containerSecurity" -}}
{{- $context := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) -}}
{{- include "ingressctl.override" (list $context .Values.containerSecurityContext) -}}
{{- end -}}

{{/* Render the first map with the fields of the second. A null or an empty string removes a field. */}}
{{- define "ingressctl.override" -}}
{{- $result := first . -}}
{{- range $key, $value := last . -}}
{{- if or (kindIs "invalid" $value) (eq (toString $value) "") -}}
{{- $_ := unset $result $key -}}
{{- else -}}
{{- $_ := set $result $key $value -}}
{{- end -}}
{{- end -}}
{{- toYaml $result -}}
{{- end -}}

{{/* Render the items of a list, or nothing if it is empty or absent. */}}
{{- define "ingressctl.items" -}}
{{- with . }}{{ toYaml . }}{{ end -}}
{{- end -}}

{{/* The suffix of Service hosts. The controller corrects the default if it detects another domain. */}}
{{- define "ingressctl.serviceDomain" -}}
svc.{{ .Values.clusterDomain | default "cluster.local" }}
{{- end -}}

{{/* Starting takes a few CPU seconds, which is long on a busy node. Allow five minutes. */}}
{{- define "ingressctl.startupProbe" -}}
httpGet: {path: /healthz, port: health}
periodSeconds: 2
timeoutSeconds: 2
failureThreshold: 150
{{- end -}}

{{/* "true" if the `object` that a lookup returned exists and belongs to something else. */}}
{{- define "ingressctl.isForeign" -}}
{{- $annotations := dig "metadata" "annotations" dict .object -}}
{{- $owner := list (get $annotations "meta.helm.sh/release-namespace") (get $annotations "meta.helm.sh/release-name") -}}
{{- if and .object (not (deepEqual $owner (list .root.Release.Namespace .root.Release.Name))) }}true{{ end -}}
{{- end -}}
