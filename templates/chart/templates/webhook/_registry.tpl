{{/* Generated from ingressctl/sources/registry.py by `make chart`. Do not edit. */}}
{{- define "ingressctl.webhook.registry" -}}
namespaced:
- apiGroups: [serving.kserve.io]
  apiVersions: [v1beta1]
  resources: [inferenceservices]
  operations: [CREATE, UPDATE]
- apiGroups: [serving.kserve.io]
  apiVersions: [v1alpha1]
  resources: [servingruntimes]
  operations: [CREATE, UPDATE]
- apiGroups: [serving.kserve.io]
  apiVersions: [v1alpha1]
  resources: [inferencegraphs]
  operations: [CREATE, UPDATE]
cluster:
- apiGroups: [serving.kserve.io]
  apiVersions: [v1alpha1]
  resources: [clusterservingruntimes]
  operations: [CREATE, UPDATE]
podLabels: {inferenceservice: serving.kserve.io/inferenceservice}
{{- end -}}
