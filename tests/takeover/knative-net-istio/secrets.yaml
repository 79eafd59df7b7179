apiVersion: v1
items:
- apiVersion: v1
  data:
    tls.crt: ZHVtbXk=
    tls.key: ZHVtbXk=
  kind: Secret
  metadata:
    creationTimestamp: '2026-11-30T03:58:37Z'
    labels:
      networking.internal.knative.dev/certificate-uid: by-hand
      networking.internal.knative.dev/originSecretName: shop-tls
      networking.internal.knative.dev/originSecretNamespace: shop
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:data:
          .: {}
          f:tls.crt: {}
          f:tls.key: {}
        f:metadata:
          f:labels:
            .: {}
            f:networking.internal.knative.dev/certificate-uid: {}
            f:networking.internal.knative.dev/originSecretName: {}
            f:networking.internal.knative.dev/originSecretNamespace: {}
        f:type: {}
      manager: net-istio
      operation: Update
      time: '2026-11-30T03:58:37Z'
    name: plain-tls.example.org-60ad2cbf-0862-4303-9869-e94fce93f333
    namespace: istio-system
    resourceVersion: '3689'
    uid: f820deab-56c7-478e-a385-7c8e26edba6c
  type: kubernetes.io/tls
- apiVersion: v1
  data:
    tls.crt: ZHVtbXk=
    tls.key: ZHVtbXk=
  kind: Secret
  metadata:
    creationTimestamp: '2026-11-30T03:58:36Z'
    labels:
      networking.internal.knative.dev/certificate-uid: by-hand
      networking.internal.knative.dev/originSecretName: shop-tls
      networking.internal.knative.dev/originSecretNamespace: shop
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:data:
          .: {}
          f:tls.crt: {}
          f:tls.key: {}
        f:metadata:
          f:labels:
            .: {}
            f:networking.internal.knative.dev/certificate-uid: {}
            f:networking.internal.knative.dev/originSecretName: {}
            f:networking.internal.knative.dev/originSecretNamespace: {}
        f:type: {}
      manager: net-istio
      operation: Update
      time: '2026-11-30T03:58:36Z'
    name: shop.example.org-60ad2cbf-0862-4303-9869-e94fce93f333
    namespace: istio-system
    resourceVersion: '3510'
    uid: 17822e04-938d-4f0e-a6e2-a9f4a2ed1a8b
  type: kubernetes.io/tls
- apiVersion: v1
  data:
    tls.crt: ZHVtbXk=
    tls.key: ZHVtbXk=
  kind: Secret
  metadata:
    creationTimestamp: '2026-11-30T03:57:51Z'
    labels:
      networking.internal.knative.dev/certificate-uid: by-hand
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:data:
          f:tls.crt: {}
          f:tls.key: {}
        f:metadata:
          f:labels:
            f:networking.internal.knative.dev/certificate-uid: {}
        f:type: {}
      manager: bed
      operation: Apply
      time: '2026-11-30T03:57:51Z'
    name: shop-tls
    namespace: shop
    resourceVersion: '320'
    uid: 60ad2cbf-0862-4303-9869-e94fce93f333
  type: kubernetes.io/tls
kind: List
