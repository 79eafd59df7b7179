apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Endpoints
  metadata:
    creationTimestamp: '2026-11-30T03:57:52Z'
    labels:
      app: istio-ingressgateway
      endpoints.kubernetes.io/managed-by: endpoint-controller
      istio: ingressgateway
    name: istio-ingressgateway
    namespace: istio-system
    resourceVersion: '358'
    uid: 4ade72d4-0fc7-466d-8f38-9a3dfd98135d
  subsets:
  - addresses:
    - ip: 10.244.0.10
      nodeName: bed-0
      targetRef:
        kind: Pod
        name: gw-0
        namespace: istio-system
        uid: 982fc157-22fb-42af-9c23-f3a79ace99a8
    ports:
    - name: http2
      port: 8080
      protocol: TCP
    - name: https
      port: 8443
      protocol: TCP
- apiVersion: v1
  kind: Endpoints
  metadata:
    annotations:
      endpoints.kubernetes.io/last-change-trigger-time: '2026-11-30T03:57:58Z'
    creationTimestamp: '2026-11-30T03:57:58Z'
    labels:
      app.kubernetes.io/component: net-istio
      app.kubernetes.io/name: knative-serving
      app.kubernetes.io/version: devel
      endpoints.kubernetes.io/managed-by: endpoint-controller
      experimental.istio.io/disable-gateway-port-translation: 'true'
      networking.knative.dev/ingress-provider: istio
    name: knative-local-gateway
    namespace: istio-system
    resourceVersion: '369'
    uid: 7429b94f-9bc7-42ce-9097-9d13f59ec7de
  subsets:
  - addresses:
    - ip: 10.244.0.10
      nodeName: bed-0
      targetRef:
        kind: Pod
        name: gw-0
        namespace: istio-system
        uid: 982fc157-22fb-42af-9c23-f3a79ace99a8
    ports:
    - name: http2
      port: 8081
      protocol: TCP
    - name: https
      port: 8444
      protocol: TCP
- apiVersion: v1
  kind: Endpoints
  metadata:
    annotations: {}
    creationTimestamp: '2026-11-30T03:57:30Z'
    labels:
      app: activator
    name: activator-service
    namespace: knative-serving
    resourceVersion: '289'
    uid: f518963e-67bd-4f84-8061-ebc3c2f30e7d
  subsets:
  - addresses:
    - ip: 10.244.2.101
    - ip: 10.244.2.102
    - ip: 10.244.2.103
    ports:
    - name: http-metrics
      port: 9090
      protocol: TCP
    - name: http-profiling
      port: 8008
      protocol: TCP
    - name: http
      port: 8012
      protocol: TCP
    - name: http2
      port: 8013
      protocol: TCP
    - name: https
      port: 8112
      protocol: TCP
- apiVersion: v1
  kind: Endpoints
  metadata:
    annotations: {}
    creationTimestamp: '2026-11-30T03:57:30Z'
    labels:
      bed: keep
    name: webhook
    namespace: knative-serving
    resourceVersion: '285'
    uid: 44bb8140-12d4-44ba-af24-6bc0b93d99b3
  subsets:
  - addresses:
    - ip: 10.244.0.24
    ports:
    - name: https-webhook
      port: 8443
      protocol: TCP
- apiVersion: v1
  kind: Endpoints
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
      serving.knative.dev/progress-deadline: 15s
    creationTimestamp: '2026-11-30T03:58:19Z'
    labels:
      app: failing-00001
      networking.internal.knative.dev/serverlessservice: failing-00001
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: failing
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 098e03f3-a24e-4474-9af3-52e15b9dd52c
      serving.knative.dev/revision: failing-00001
      serving.knative.dev/revisionUID: f0c41ed4-e51b-4f08-bdad-b5a52fcd1a82
      serving.knative.dev/service: failing
      serving.knative.dev/serviceUID: 499605b5-2c6f-4e12-9db6-c5068a28146d
    name: failing-00001
    namespace: shop
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: failing-00001
      uid: 2853302e-bf9b-4195-a884-e03f6e3cfc5c
    resourceVersion: '2401'
    uid: 7f8ef62f-3f93-4dfe-9d1b-172668545604
  subsets:
  - addresses:
    - ip: 10.244.2.101
    - ip: 10.244.2.102
    - ip: 10.244.2.103
    ports:
    - name: http
      port: 8012
      protocol: TCP
    - name: https
      port: 8112
      protocol: TCP
- apiVersion: v1
  kind: Endpoints
  metadata:
    creationTimestamp: '2026-11-30T03:58:19Z'
    labels:
      app: failing-00001
      endpoints.kubernetes.io/managed-by: endpoint-controller
      networking.internal.knative.dev/serverlessservice: failing-00001
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: failing
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 098e03f3-a24e-4474-9af3-52e15b9dd52c
      serving.knative.dev/revision: failing-00001
      serving.knative.dev/revisionUID: f0c41ed4-e51b-4f08-bdad-b5a52fcd1a82
      serving.knative.dev/service: failing
      serving.knative.dev/serviceUID: 499605b5-2c6f-4e12-9db6-c5068a28146d
    name: failing-00001-private
    namespace: shop
    resourceVersion: '3570'
    uid: a6321e95-35e8-4555-a96d-66e4a0d9bf4f
- apiVersion: v1
  kind: Endpoints
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
      serving.knative.dev/progress-deadline: 15s
    creationTimestamp: '2026-11-30T03:58:36Z'
    labels:
      app: failing-00002
      networking.internal.knative.dev/serverlessservice: failing-00002
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: failing
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: 098e03f3-a24e-4474-9af3-52e15b9dd52c
      serving.knative.dev/revision: failing-00002
      serving.knative.dev/revisionUID: 8c26a251-8a48-4806-ab17-3f026fa0b317
      serving.knative.dev/service: failing
      serving.knative.dev/serviceUID: 499605b5-2c6f-4e12-9db6-c5068a28146d
    name: failing-00002
    namespace: shop
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: failing-00002
      uid: c3664d6b-4298-44fb-9729-82427a639e0b
    resourceVersion: '3634'
    uid: df14d29c-f4f6-4dd1-97c2-83598485feae
  subsets:
  - addresses:
    - ip: 10.244.2.101
    - ip: 10.244.2.102
    - ip: 10.244.2.103
    ports:
    - name: http
      port: 8012
      protocol: TCP
    - name: https
      port: 8112
      protocol: TCP
- apiVersion: v1
  kind: Endpoints
  metadata:
    annotations:
      endpoints.kubernetes.io/last-change-trigger-time: '2026-11-30T03:58:35Z'
    creationTimestamp: '2026-11-30T03:58:36Z'
    labels:
      app: failing-00002
      endpoints.kubernetes.io/managed-by: endpoint-controller
      networking.internal.knative.dev/serverlessservice: failing-00002
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: failing
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: 098e03f3-a24e-4474-9af3-52e15b9dd52c
      serving.knative.dev/revision: failing-00002
      serving.knative.dev/revisionUID: 8c26a251-8a48-4806-ab17-3f026fa0b317
      serving.knative.dev/service: failing
      serving.knative.dev/serviceUID: 499605b5-2c6f-4e12-9db6-c5068a28146d
    name: failing-00002-private
    namespace: shop
    resourceVersion: '3480'
    uid: 951907b8-8922-4db4-993c-887a2b62496d
- apiVersion: v1
  kind: Endpoints
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:03Z'
    labels:
      app: grpc-00001
      networking.internal.knative.dev/serverlessservice: grpc-00001
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: grpc
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 02247fe2-b719-4c28-b345-db860d0e314f
      serving.knative.dev/revision: grpc-00001
      serving.knative.dev/revisionUID: e0729054-1d75-48a0-811a-e58be266ca34
      serving.knative.dev/service: grpc
      serving.knative.dev/serviceUID: 3570bd9d-6a9a-4aeb-957f-0893c60b374d
    name: grpc-00001
    namespace: shop
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: grpc-00001
      uid: 932161d0-01cc-4df4-8387-2582710d80c1
    resourceVersion: '1095'
    uid: 55d5c4e9-756a-411b-8bdf-2a741cd5c943
  subsets:
  - addresses:
    - ip: 10.244.2.101
    - ip: 10.244.2.102
    - ip: 10.244.2.103
    ports:
    - name: http2
      port: 8013
      protocol: TCP
    - name: https
      port: 8112
      protocol: TCP
- apiVersion: v1
  kind: Endpoints
  metadata:
    creationTimestamp: '2026-11-30T03:58:03Z'
    labels:
      app: grpc-00001
      endpoints.kubernetes.io/managed-by: endpoint-controller
      networking.internal.knative.dev/serverlessservice: grpc-00001
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: grpc
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 02247fe2-b719-4c28-b345-db860d0e314f
      serving.knative.dev/revision: grpc-00001
      serving.knative.dev/revisionUID: e0729054-1d75-48a0-811a-e58be266ca34
      serving.knative.dev/service: grpc
      serving.knative.dev/serviceUID: 3570bd9d-6a9a-4aeb-957f-0893c60b374d
    name: grpc-00001-private
    namespace: shop
    resourceVersion: '2576'
    uid: 4d9bacd7-15f8-43b4-9de6-ab0ab7c1023c
- apiVersion: v1
  kind: Endpoints
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:06Z'
    labels:
      app: rolling-00001
      networking.internal.knative.dev/serverlessservice: rolling-00001
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: rolling
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: bb2454e5-9aba-4f2d-bf8d-8abbe7f38754
      serving.knative.dev/revision: rolling-00001
      serving.knative.dev/revisionUID: 84c646b4-70b5-410e-8d30-1fda9cc8dfd5
      serving.knative.dev/service: rolling
      serving.knative.dev/serviceUID: c2d30c9b-04e2-4bb6-ad11-c24def2767e2
    name: rolling-00001
    namespace: shop
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: rolling-00001
      uid: 5d48fc31-4d25-4da6-8e13-4e34e4340917
    resourceVersion: '1290'
    uid: f85efa6e-9297-4491-9910-26ec1ae7a7c8
  subsets:
  - addresses:
    - ip: 10.244.2.101
    - ip: 10.244.2.102
    - ip: 10.244.2.103
    ports:
    - name: http
      port: 8012
      protocol: TCP
    - name: https
      port: 8112
      protocol: TCP
- apiVersion: v1
  kind: Endpoints
  metadata:
    creationTimestamp: '2026-11-30T03:58:05Z'
    labels:
      app: rolling-00001
      endpoints.kubernetes.io/managed-by: endpoint-controller
      networking.internal.knative.dev/serverlessservice: rolling-00001
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: rolling
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: bb2454e5-9aba-4f2d-bf8d-8abbe7f38754
      serving.knative.dev/revision: rolling-00001
      serving.knative.dev/revisionUID: 84c646b4-70b5-410e-8d30-1fda9cc8dfd5
      serving.knative.dev/service: rolling
      serving.knative.dev/serviceUID: c2d30c9b-04e2-4bb6-ad11-c24def2767e2
    name: rolling-00001-private
    namespace: shop
    resourceVersion: '2711'
    uid: af18cd46-1989-41e3-8157-d01d9db285c9
- apiVersion: v1
  kind: Endpoints
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:48Z'
    labels:
      app: rolling-00002
      networking.internal.knative.dev/serverlessservice: rolling-00002
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: rolling
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: bb2454e5-9aba-4f2d-bf8d-8abbe7f38754
      serving.knative.dev/revision: rolling-00002
      serving.knative.dev/revisionUID: 28c7a532-8cfb-49f0-8407-f169086db66b
      serving.knative.dev/service: rolling
      serving.knative.dev/serviceUID: c2d30c9b-04e2-4bb6-ad11-c24def2767e2
    name: rolling-00002
    namespace: shop
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: rolling-00002
      uid: d947a304-f447-4494-b0c4-bcf3c110a925
    resourceVersion: '4353'
    uid: c9b52ddc-8952-4f21-be6a-04d9d34b627a
  subsets:
  - addresses:
    - ip: 10.244.2.101
    - ip: 10.244.2.102
    - ip: 10.244.2.103
    ports:
    - name: http
      port: 8012
      protocol: TCP
    - name: https
      port: 8112
      protocol: TCP
- apiVersion: v1
  kind: Endpoints
  metadata:
    creationTimestamp: '2026-11-30T03:58:48Z'
    labels:
      app: rolling-00002
      endpoints.kubernetes.io/managed-by: endpoint-controller
      networking.internal.knative.dev/serverlessservice: rolling-00002
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: rolling
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: bb2454e5-9aba-4f2d-bf8d-8abbe7f38754
      serving.knative.dev/revision: rolling-00002
      serving.knative.dev/revisionUID: 28c7a532-8cfb-49f0-8407-f169086db66b
      serving.knative.dev/service: rolling
      serving.knative.dev/serviceUID: c2d30c9b-04e2-4bb6-ad11-c24def2767e2
    name: rolling-00002-private
    namespace: shop
    resourceVersion: '4703'
    uid: 0c4c2725-fa48-4ff4-88ab-fe922ebf05b3
- apiVersion: v1
  kind: Endpoints
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:01Z'
    labels:
      app: split-v1
      networking.internal.knative.dev/serverlessservice: split-v1
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: split
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 84da06b5-c7a5-4424-b73c-f28e0dd60944
      serving.knative.dev/revision: split-v1
      serving.knative.dev/revisionUID: dc28003f-eeb3-47d8-9709-0e34ff777c18
      serving.knative.dev/service: split
      serving.knative.dev/serviceUID: afd9b2c0-d4fd-43a2-a21e-d23c7cc467e3
    name: split-v1
    namespace: shop
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: split-v1
      uid: 49e8e388-6672-4b8a-b429-29193f21726f
    resourceVersion: '660'
    uid: f7e126c0-e924-49c5-8186-7110755e2648
  subsets:
  - addresses:
    - ip: 10.244.2.101
    - ip: 10.244.2.102
    - ip: 10.244.2.103
    ports:
    - name: http
      port: 8012
      protocol: TCP
    - name: https
      port: 8112
      protocol: TCP
- apiVersion: v1
  kind: Endpoints
  metadata:
    creationTimestamp: '2026-11-30T03:58:00Z'
    labels:
      app: split-v1
      endpoints.kubernetes.io/managed-by: endpoint-controller
      networking.internal.knative.dev/serverlessservice: split-v1
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: split
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 84da06b5-c7a5-4424-b73c-f28e0dd60944
      serving.knative.dev/revision: split-v1
      serving.knative.dev/revisionUID: dc28003f-eeb3-47d8-9709-0e34ff777c18
      serving.knative.dev/service: split
      serving.knative.dev/serviceUID: afd9b2c0-d4fd-43a2-a21e-d23c7cc467e3
    name: split-v1-private
    namespace: shop
    resourceVersion: '2320'
    uid: 8015da47-fbfa-4bae-91fa-9b4cd93da6fe
- apiVersion: v1
  kind: Endpoints
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:33Z'
    labels:
      app: split-v2
      networking.internal.knative.dev/serverlessservice: split-v2
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: split
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: 84da06b5-c7a5-4424-b73c-f28e0dd60944
      serving.knative.dev/revision: split-v2
      serving.knative.dev/revisionUID: 32e35ad4-6ccd-4050-922e-0be33646e81a
      serving.knative.dev/service: split
      serving.knative.dev/serviceUID: afd9b2c0-d4fd-43a2-a21e-d23c7cc467e3
    name: split-v2
    namespace: shop
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: split-v2
      uid: e613ec8a-f746-4cb5-bc83-7511425f6109
    resourceVersion: '3070'
    uid: 9d6fe7cb-b8c0-4d7f-b7b3-39f12e2183b1
  subsets:
  - addresses:
    - ip: 10.244.2.101
    - ip: 10.244.2.102
    - ip: 10.244.2.103
    ports:
    - name: http
      port: 8012
      protocol: TCP
    - name: https
      port: 8112
      protocol: TCP
- apiVersion: v1
  kind: Endpoints
  metadata:
    creationTimestamp: '2026-11-30T03:58:33Z'
    labels:
      app: split-v2
      endpoints.kubernetes.io/managed-by: endpoint-controller
      networking.internal.knative.dev/serverlessservice: split-v2
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: split
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: 84da06b5-c7a5-4424-b73c-f28e0dd60944
      serving.knative.dev/revision: split-v2
      serving.knative.dev/revisionUID: 32e35ad4-6ccd-4050-922e-0be33646e81a
      serving.knative.dev/service: split
      serving.knative.dev/serviceUID: afd9b2c0-d4fd-43a2-a21e-d23c7cc467e3
    name: split-v2-private
    namespace: shop
    resourceVersion: '4230'
    uid: fb4268f6-a136-48cd-bd1b-39e78d12cb5a
- apiVersion: v1
  kind: Endpoints
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:20Z'
    labels:
      app: tag-local-00001
      networking.internal.knative.dev/serverlessservice: tag-local-00001
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: tag-local
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: cccea65a-dd79-4302-a300-cff57352a572
      serving.knative.dev/revision: tag-local-00001
      serving.knative.dev/revisionUID: 752980a0-524b-433f-83c2-a2ae0ead3be1
      serving.knative.dev/service: tag-local
      serving.knative.dev/serviceUID: b715d81e-3a90-4016-aa91-ef63426867c7
    name: tag-local-00001
    namespace: shop
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: tag-local-00001
      uid: c9c772bf-20a1-42f1-a328-acc24b2dd21e
    resourceVersion: '2504'
    uid: 1145763e-1892-4871-8e6a-96f548734f3b
  subsets:
  - addresses:
    - ip: 10.244.2.101
    - ip: 10.244.2.102
    - ip: 10.244.2.103
    ports:
    - name: http
      port: 8012
      protocol: TCP
    - name: https
      port: 8112
      protocol: TCP
- apiVersion: v1
  kind: Endpoints
  metadata:
    creationTimestamp: '2026-11-30T03:58:20Z'
    labels:
      app: tag-local-00001
      endpoints.kubernetes.io/managed-by: endpoint-controller
      networking.internal.knative.dev/serverlessservice: tag-local-00001
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: tag-local
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: cccea65a-dd79-4302-a300-cff57352a572
      serving.knative.dev/revision: tag-local-00001
      serving.knative.dev/revisionUID: 752980a0-524b-433f-83c2-a2ae0ead3be1
      serving.knative.dev/service: tag-local
      serving.knative.dev/serviceUID: b715d81e-3a90-4016-aa91-ef63426867c7
    name: tag-local-00001-private
    namespace: shop
    resourceVersion: '3855'
    uid: e1a2cdf9-e82e-438e-88e9-4b2d293af57d
- apiVersion: v1
  kind: Endpoints
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:36Z'
    labels:
      app: tag-local-00002
      networking.internal.knative.dev/serverlessservice: tag-local-00002
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: tag-local
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: cccea65a-dd79-4302-a300-cff57352a572
      serving.knative.dev/revision: tag-local-00002
      serving.knative.dev/revisionUID: 32563bc4-c5c6-483b-9012-4b4161639b4e
      serving.knative.dev/service: tag-local
      serving.knative.dev/serviceUID: b715d81e-3a90-4016-aa91-ef63426867c7
    name: tag-local-00002
    namespace: shop
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: tag-local-00002
      uid: f6421244-0838-4685-8d94-19b734724f97
    resourceVersion: '3695'
    uid: 29e6f371-bab3-4384-bef2-5de471d569f5
  subsets:
  - addresses:
    - ip: 10.244.2.101
    - ip: 10.244.2.102
    - ip: 10.244.2.103
    ports:
    - name: http
      port: 8012
      protocol: TCP
    - name: https
      port: 8112
      protocol: TCP
- apiVersion: v1
  kind: Endpoints
  metadata:
    creationTimestamp: '2026-11-30T03:58:36Z'
    labels:
      app: tag-local-00002
      endpoints.kubernetes.io/managed-by: endpoint-controller
      networking.internal.knative.dev/serverlessservice: tag-local-00002
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: tag-local
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: cccea65a-dd79-4302-a300-cff57352a572
      serving.knative.dev/revision: tag-local-00002
      serving.knative.dev/revisionUID: 32563bc4-c5c6-483b-9012-4b4161639b4e
      serving.knative.dev/service: tag-local
      serving.knative.dev/serviceUID: b715d81e-3a90-4016-aa91-ef63426867c7
    name: tag-local-00002-private
    namespace: shop
    resourceVersion: '4541'
    uid: 1cc21d97-6e95-46bf-bc44-d2a62c96e8f5
- apiVersion: v1
  kind: Endpoints
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      autoscaling.knative.dev/max-scale: '5'
      autoscaling.knative.dev/min-scale: '2'
      autoscaling.knative.dev/target: '50'
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:08Z'
    labels:
      app: warm-00001
      networking.internal.knative.dev/serverlessservice: warm-00001
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: warm
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 354a5916-a8dc-4172-b044-2f742bdd42b8
      serving.knative.dev/revision: warm-00001
      serving.knative.dev/revisionUID: f2f50eff-f91a-4695-93f2-f0c2e77c10cd
      serving.knative.dev/service: warm
      serving.knative.dev/serviceUID: 761d3d7d-087e-474d-921c-2719a1cb80ba
    name: warm-00001
    namespace: shop
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: warm-00001
      uid: 61fc9f34-c8ee-47eb-a50e-42db7b528ade
    resourceVersion: '1530'
    uid: 82e0cb5c-1fec-47d4-a3ec-ed2aaec0f0de
  subsets:
  - addresses:
    - ip: 10.244.2.101
    - ip: 10.244.2.102
    - ip: 10.244.2.103
    ports:
    - name: http
      port: 8012
      protocol: TCP
    - name: https
      port: 8112
      protocol: TCP
- apiVersion: v1
  kind: Endpoints
  metadata:
    annotations:
      endpoints.kubernetes.io/last-change-trigger-time: '2026-11-30T03:58:10Z'
    creationTimestamp: '2026-11-30T03:58:08Z'
    labels:
      app: warm-00001
      endpoints.kubernetes.io/managed-by: endpoint-controller
      networking.internal.knative.dev/serverlessservice: warm-00001
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: warm
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 354a5916-a8dc-4172-b044-2f742bdd42b8
      serving.knative.dev/revision: warm-00001
      serving.knative.dev/revisionUID: f2f50eff-f91a-4695-93f2-f0c2e77c10cd
      serving.knative.dev/service: warm
      serving.knative.dev/serviceUID: 761d3d7d-087e-474d-921c-2719a1cb80ba
    name: warm-00001-private
    namespace: shop
    resourceVersion: '1584'
    uid: bea690c9-5408-49af-97c8-eba530ff6d81
  subsets:
  - addresses:
    - ip: 10.244.1.29
      nodeName: bed-0
      targetRef:
        kind: Pod
        name: warm-00001-deployment-57f8fbc967-sh2qq
        namespace: shop
        uid: 4baccbb7-10ca-460e-a991-8dd05235786b
    - ip: 10.244.1.35
      nodeName: bed-0
      targetRef:
        kind: Pod
        name: warm-00001-deployment-57f8fbc967-jk6gg
        namespace: shop
        uid: b093af69-f03d-418b-9293-2b05833cc648
    ports:
    - name: http
      port: 8012
      protocol: TCP
    - name: http-autometric
      port: 9090
      protocol: TCP
    - name: http-usermetric
      port: 9091
      protocol: TCP
    - name: https
      port: 8112
      protocol: TCP
    - name: http-istio
      port: 8012
      protocol: TCP
- apiVersion: v1
  kind: Endpoints
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:16Z'
    labels:
      app: web-a-00001
      networking.internal.knative.dev/serverlessservice: web-a-00001
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: web-a
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: d20390ea-b2d6-485e-9d0d-31205bd456bd
      serving.knative.dev/revision: web-a-00001
      serving.knative.dev/revisionUID: 5cd51559-3b98-4274-b147-d1b4b25488a6
    name: web-a-00001
    namespace: shop
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: web-a-00001
      uid: ae4bf541-dcb8-4a0d-a500-6e7a74a4da00
    resourceVersion: '2113'
    uid: be582409-2c5c-4ed8-abf6-fd83c0a9695e
  subsets:
  - addresses:
    - ip: 10.244.2.101
    - ip: 10.244.2.102
    - ip: 10.244.2.103
    ports:
    - name: http
      port: 8012
      protocol: TCP
    - name: https
      port: 8112
      protocol: TCP
- apiVersion: v1
  kind: Endpoints
  metadata:
    creationTimestamp: '2026-11-30T03:58:15Z'
    labels:
      app: web-a-00001
      endpoints.kubernetes.io/managed-by: endpoint-controller
      networking.internal.knative.dev/serverlessservice: web-a-00001
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: web-a
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: d20390ea-b2d6-485e-9d0d-31205bd456bd
      serving.knative.dev/revision: web-a-00001
      serving.knative.dev/revisionUID: 5cd51559-3b98-4274-b147-d1b4b25488a6
    name: web-a-00001-private
    namespace: shop
    resourceVersion: '2936'
    uid: b5f62593-12ee-457e-aa78-3882b20e9650
- apiVersion: v1
  kind: Endpoints
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:19Z'
    labels:
      app: web-b-00001
      networking.internal.knative.dev/serverlessservice: web-b-00001
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: web-b
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: d7d718d7-4c41-4b4b-a3f7-8ff8aa7e870f
      serving.knative.dev/revision: web-b-00001
      serving.knative.dev/revisionUID: aff3f6a0-1d69-444e-bc23-efe414b0ee64
    name: web-b-00001
    namespace: shop
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: web-b-00001
      uid: 299c66f7-691f-4135-a7e1-c1cda4193cee
    resourceVersion: '2382'
    uid: 3233b442-5fd6-4806-af18-28e618ca6a49
  subsets:
  - addresses:
    - ip: 10.244.2.101
    - ip: 10.244.2.102
    - ip: 10.244.2.103
    ports:
    - name: http
      port: 8012
      protocol: TCP
    - name: https
      port: 8112
      protocol: TCP
- apiVersion: v1
  kind: Endpoints
  metadata:
    creationTimestamp: '2026-11-30T03:58:18Z'
    labels:
      app: web-b-00001
      endpoints.kubernetes.io/managed-by: endpoint-controller
      networking.internal.knative.dev/serverlessservice: web-b-00001
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: web-b
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: d7d718d7-4c41-4b4b-a3f7-8ff8aa7e870f
      serving.knative.dev/revision: web-b-00001
      serving.knative.dev/revisionUID: aff3f6a0-1d69-444e-bc23-efe414b0ee64
    name: web-b-00001-private
    namespace: shop
    resourceVersion: '3607'
    uid: c26a25b1-3cd0-454d-93bc-aee643ff48ea
