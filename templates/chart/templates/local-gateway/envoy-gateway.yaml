{{- /* Cluster-local hosts get a Gateway of their own, whose proxies have no load balancer. */}}
{{- include "ingressctl.applyDefaults" . }}
{{- $local := include "ingressctl.localGateway.api" . | default "{}" | fromJson }}
{{- if eq (get $local "implementation") "envoy-gateway" }}
{{- $services := include "ingressctl.serving.envoyGateways" . | fromYaml }}
{{- if $services }}{{ include "ingressctl.serving.checkEnvoyGateway" . }}{{ end }}
{{- $labels := include "ingressctl.labels" (dict "root" . "component" "gateway-resource") }}
{{- $namespace := $local.namespace }}
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: EnvoyProxy
metadata:
  name: {{ $local.name }}
  namespace: {{ $namespace }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  # Inherit everything else, such as the image and resources, from the GatewayClass.
  mergeType: JSONMerge
  provider:
    type: Kubernetes
    kubernetes:
      {{- include "ingressctl.localGateway.envoyProxy" (dict "root" . "local" $local) | nindent 6 }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: {{ $local.name }}
  namespace: {{ $namespace }}
  {{- $limited := dict "ingressctl.dev/ends-connections" "true" }}
  {{- include "ingressctl.localGateway.metadata" (dict "root" . "host" $local.host "annotations" $limited) | nindent 2 }}
spec:
  gatewayClassName: {{ quote $local.className }}
  infrastructure:
    parametersRef: {group: gateway.envoyproxy.io, kind: EnvoyProxy, name: {{ $local.name }}}
  listeners:
  - name: http
    port: 80
    protocol: HTTP
    allowedRoutes: {{ include "ingressctl.gatewayResource.allowedRoutes" $ }}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: ClientTrafficPolicy
metadata:
  name: {{ $local.name }}
  namespace: {{ $namespace }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  targetRefs:
  - {group: gateway.networking.k8s.io, kind: Gateway, name: {{ $local.name }}}
  # Clients reconnect between requests, and so follow an alias before its route closes.
  connection:
    connectionLimit: {maxConnectionDuration: 15s}
  # Requests from the public Gateway keep their X-Forwarded-Proto.
  clientIPDetection:
    xForwardedFor: {numTrustedHops: 1}
  # Pass every request that the predictor's own Service would pass, unchanged.
  headers:
    withUnderscoresAction: Allow
    requestID: PreserveOrGenerate
    {{- $crd := list . "apiextensions.k8s.io/v1/CustomResourceDefinition" "" "clienttrafficpolicies.gateway.envoyproxy.io" }}
    {{- if include "ingressctl.localGateway.lookup" $crd | contains "stripTrailingHostDot" }}
    host: {stripTrailingHostDot: true}
    {{- end }}
  path: {escapedSlashesAction: KeepUnchanged, disableMergeSlashes: true}
  timeout:
    http: {streamIdleTimeout: 0s}
{{- /* Envoy Gateway's own Services have a hash in their names, and no port for gRPC. */}}
{{- range $visibility, $gateway := merge (dict "local" $local) $services }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $gateway.service }}
  namespace: {{ $.Values.gatewayResource.proxyNamespace }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/component: proxy
    gateway.envoyproxy.io/owning-gateway-name: {{ quote $gateway.name }}
    gateway.envoyproxy.io/owning-gateway-namespace: {{ quote $namespace }}
  # The proxies listen 10000 above a privileged port.
  ports:
  - {name: http, port: 80, targetPort: 10080}
  {{- if eq $visibility "local" }}
  - {name: h2c, port: 81, targetPort: 10080, appProtocol: kubernetes.io/h2c}
  {{- include "ingressctl.localGateway.grpcPorts" (dict "root" $ "target" 10080) | trim | nindent 2 }}
  {{- else }}
  - {name: https, port: 443, targetPort: 10443}
  {{- end }}
{{- end }}
{{- end }}
