{{- /* Cluster-local hosts use a port of Istio's gateway pods that only a ClusterIP Service exposes. */}}
{{- include "ingressctl.applyDefaults" . }}
{{- with $local := include "ingressctl.localGateway.istio" . | default "{}" | fromJson }}
{{- $labels := include "ingressctl.labels" (dict "root" $ "component" "gateway-resource") }}
{{- $selector := toJson $local.selector }}
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  name: {{ $local.name }}
  namespace: {{ $local.namespace }}
  {{- include "ingressctl.localGateway.metadata" (dict "root" $ "host" $local.service "inherits" true) | nindent 2 }}
spec:
  selector: {{ $selector }}
  servers:
  - port: {name: http, number: 8081, protocol: HTTP}
    hosts: ["*"]
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $local.name }}
  namespace: {{ $local.serviceNamespace | default $local.namespace }}
  labels:
    {{- $labels | nindent 4 }}
    # Without this, Istio could bind the public Gateway's port 80 to this Service's target port.
    experimental.istio.io/disable-gateway-port-translation: "true"
spec:
  type: ClusterIP
  selector: {{ $selector }}
  ports:
  - {name: http2, port: 80, targetPort: 8081}
  {{- if has "gateway-api" $.Values.knative.ingressClasses }}
  # Other gateways forward gRPC here during a move. They do not read the protocol from a name.
  - {name: h2c, port: 81, targetPort: 8081, appProtocol: kubernetes.io/h2c}
  {{- end }}
  {{- include "ingressctl.localGateway.grpcPorts" (dict "root" $ "target" 8081) | trim | nindent 2 }}
{{- end }}
