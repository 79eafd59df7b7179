{{- /* Istio runs the pods of this Gateway, and takes their number from the ConfigMap. */}}
{{- include "ingressctl.applyDefaults" . }}
{{- $local := include "ingressctl.localGateway.api" . | default "{}" | fromJson }}
{{- if eq (get $local "implementation") "istio" }}
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: {{ $local.name }}
  namespace: {{ $local.namespace }}
  {{- $private := dict "networking.istio.io/service-type" "ClusterIP" }}
  {{- include "ingressctl.localGateway.metadata" (dict "root" . "host" $local.host "annotations" $private) | nindent 2 }}
spec:
  gatewayClassName: {{ quote $local.className }}
  infrastructure:
    parametersRef: {group: "", kind: ConfigMap, name: {{ $local.name }}}
  listeners:
  - name: http
    port: 80
    protocol: HTTP
    allowedRoutes: {{ include "ingressctl.gatewayResource.allowedRoutes" . }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $local.name }}
  namespace: {{ $local.namespace }}
  labels:
    {{- include "ingressctl.labels" (dict "root" . "component" "gateway-resource") | nindent 4 }}
# Istio applies these patches after the defaults of the GatewayClass, which are meant for public
# Gateways. So they set or clear whatever decides how the pods are reached.
data:
  deployment: |
    spec:
      replicas: {{ .Values.localGateway.replicas }}
      template:
        spec:
          hostNetwork: null
          containers:
          - name: istio-proxy
            ports:
            - {$patch: replace}
            - {name: metrics, containerPort: 15020, protocol: TCP}
            - {name: status-port, containerPort: 15021, protocol: TCP}
            - {name: http-envoy-prom, containerPort: 15090, protocol: TCP}
  podDisruptionBudget: |
    spec: {maxUnavailable: 1, minAvailable: null}
  service: |
    metadata: {annotations: null}
    spec:
      $retainKeys: [type, ports, selector, ipFamilies, ipFamilyPolicy]
      type: ClusterIP
      ports:
      - {$patch: replace}
      - {name: status-port, port: 15021, appProtocol: tcp}
      - {name: http, port: 80, appProtocol: http}
      {{- include "ingressctl.localGateway.grpcPorts" (dict "root" . "target" 80) | trim | nindent 6 }}
{{- end }}
