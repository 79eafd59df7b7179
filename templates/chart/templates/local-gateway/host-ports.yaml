{{- /*
Refuse the local Gateway's pods if they would listen on their node. They inherit such a patch from
a GatewayClass that changes later, or that the chart cannot read, as under Argo CD. Nothing in an
EnvoyProxy removes an inherited DaemonSet.
*/}}
{{- include "ingressctl.applyDefaults" . }}
{{- $local := include "ingressctl.localGateway.api" . | default "{}" | fromJson }}
{{- if and (eq (get $local "implementation") "envoy-gateway") (or (not .Values.namespaces) .Values.clusterScopedReads) }}
{{- $name := printf "%s-local-gateway" (include "ingressctl.outsideName" .) }}
{{- $labels := include "ingressctl.labels" (dict "root" . "component" "gateway-resource") }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  matchConstraints:
    objectSelector:
      matchLabels:
        gateway.envoyproxy.io/owning-gateway-name: {{ quote $local.name }}
        gateway.envoyproxy.io/owning-gateway-namespace: {{ quote $local.namespace }}
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
  validations:
  - expression: >-
      !object.spec.?hostNetwork.orValue(false) &&
      object.spec.containers.all(c, c.?ports.orValue([]).all(p, p.?hostPort.orValue(0) == 0))
    message: >-
      a port of the node would expose the cluster-local hosts of Gateway {{ $local.namespace }}/{{ $local.name }}:
      give it a GatewayClass without hostNetwork and hostPort
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
{{- end }}
