{{/*
The Kubernetes settings of the local Gateway's EnvoyProxy. The argument has `root`, and `local` from
ingressctl.localGateway.api.

Envoy Gateway merges them over those of the GatewayClass, which the public Gateway has too. It then
applies each object by name, and overwrites one that belongs to another Gateway. So the name, the
ports and the Service's type are always set, in the fields and again in their patches. None is set
to null, because Helm and Argo CD would drop that field.
*/}}
{{- define "ingressctl.localGateway.envoyProxy" -}}
{{- $inherited := .local.inherited -}}
{{- $replicas := int .root.Values.localGateway.replicas -}}
{{- $name := include "ingressctl.localGateway.proxyName" . -}}
{{- $named := dict "name" $name "patch" (dict "value" (dict "metadata" (dict "name" $name))) -}}
useListenerPortAsContainerPort: false
envoyServiceAccount: {name: {{ $name }}}
envoyService:
  name: {{ $name }}
  type: ClusterIP
  patch:
    type: StrategicMerge
    value:
      metadata:
        name: {{ $name }}
        # Those of the class may publish the Service, or claim the public DNS name.
        annotations: {$patch: delete}
      spec:
        type: ClusterIP
        externalIPs: []
        externalTrafficPolicy: ""
        ports: [{name: http-80, port: 80, targetPort: 10080, protocol: TCP}]
{{- $isDaemonSet := hasKey $inherited "envoyDaemonSet" }}
{{- $kind := $isDaemonSet | ternary "envoyDaemonSet" "envoyDeployment" }}
{{- $pod := dict "hostNetwork" false }}
{{- $patched := dig $kind "patch" "value" "spec" "template" "spec" dict $inherited }}
{{- if contains `"hostPort"` (toJson $patched.containers) }}
{{- $containers := list }}
{{- range $patched.containers }}{{ $containers = append $containers (omit . "ports") }}{{ end }}
{{- $_ := set $pod "containers" $containers }}
{{- end }}
{{ $kind }}:
  name: {{ $name }}
  {{- if not (or $isDaemonSet $inherited.envoyHpa) }}
  replicas: {{ max $replicas (dig "envoyDeployment" "replicas" 1 $inherited) }}
  {{- end }}
  patch:
    value:
      metadata: {name: {{ $name }}}
      spec: {template: {spec: {{ toJson $pod }}}}
{{- if $inherited.envoyHpa }}
envoyHpa: {{ merge (pick $inherited.envoyHpa "maxReplicas") $named | toJson }}
{{- else if not .local.isClassKnown }}
{{- /* The class may have a named autoscaler, which only an own one can override. */}}
envoyHpa: {{ merge (dict "minReplicas" (max 1 $replicas) "maxReplicas" (mul 5 (max 1 $replicas))) $named | toJson }}
{{- end }}
{{- if or $inherited.envoyPDB (not $isDaemonSet) }}
{{- $budget := pick ($inherited.envoyPDB | default dict) "minAvailable" "maxUnavailable" | default (dict "maxUnavailable" 1) }}
envoyPDB: {{ merge $budget $named | toJson }}
{{- end }}
{{- end -}}

{{/*
The name that Envoy Gateway gives the proxies' objects by default. With any other, an upgrade would
delete the running Deployment before its replacement is ready.
*/}}
{{- define "ingressctl.localGateway.proxyName" -}}
{{- $key := printf "%s/%s" .local.namespace .local.name -}}
{{- $hashed := printf "envoy-%s-%s" ($key | replace "/" "-" | trunc 48 | trimSuffix "-") (sha256sum $key | trunc 8) -}}
{{- $home := .root.Values.gatewayResource.proxyNamespace -}}
{{- /* In its GatewayNamespace mode, the proxies run beside the Gateway, and have its name. */ -}}
{{- $isBeside := and (eq $home .local.namespace) (ne $home "envoy-gateway-system") -}}
{{- if and $isBeside (not (include "ingressctl.localGateway.lookup" (list .root "v1/ConfigMap" $home $hashed) | fromJson)) -}}
{{- .local.name -}}
{{- else -}}
{{- $hashed -}}
{{- end -}}
{{- end -}}

{{/* "true" if a class's Kubernetes settings patch the Service, or give the pods ports of the node. */}}
{{- define "ingressctl.localGateway.mayBeExposed" -}}
{{- $workloads := pick . "envoyDeployment" "envoyDaemonSet" | toJson -}}
{{- if or (.envoyService | default dict).patch (regexMatch `"hostPort":|"hostNetwork":true` $workloads) }}true{{ end -}}
{{- end -}}
