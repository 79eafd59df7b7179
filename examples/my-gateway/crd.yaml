# A real gateway brings its own CRD, with a schema.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: mappings.gateway.example.org
spec:
  group: gateway.example.org
  scope: Namespaced
  names: {kind: Mapping, plural: mappings}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
