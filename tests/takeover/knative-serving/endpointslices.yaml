apiVersion: v1
kind: List
items:
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints:
  - addresses:
    - 10.244.0.10
    conditions:
      ready: true
      serving: true
      terminating: false
    nodeName: bed-0
    targetRef:
      kind: Pod
      name: gw-0
      namespace: istio-system
      uid: 982fc157-22fb-42af-9c23-f3a79ace99a8
  kind: EndpointSlice
  metadata:
    creationTimestamp: '2026-11-30T03:57:52Z'
    generateName: istio-ingressgateway-
    generation: 3
    labels:
      app: istio-ingressgateway
      endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
      istio: ingressgateway
      kubernetes.io/service-name: istio-ingressgateway
    name: istio-ingressgateway-c5hbw
    namespace: istio-system
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: istio-ingressgateway
      uid: 03e1fbfc-1e16-4b9a-af42-1f8a7acd2f4e
    resourceVersion: '357'
    uid: d52909b2-c26c-460b-85ec-83a8174ad1e1
  ports:
  - name: http2
    port: 8080
    protocol: TCP
  - name: https
    port: 8443
    protocol: TCP
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints:
  - addresses:
    - 10.244.0.10
    conditions:
      ready: true
      serving: true
      terminating: false
    nodeName: bed-0
    targetRef:
      kind: Pod
      name: gw-0
      namespace: istio-system
      uid: 982fc157-22fb-42af-9c23-f3a79ace99a8
  kind: EndpointSlice
  metadata:
    annotations:
      endpoints.kubernetes.io/last-change-trigger-time: '2026-11-30T03:57:58Z'
    creationTimestamp: '2026-11-30T03:57:58Z'
    generateName: knative-local-gateway-
    generation: 1
    labels:
      app.kubernetes.io/component: net-istio
      app.kubernetes.io/name: knative-serving
      app.kubernetes.io/version: devel
      endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
      experimental.istio.io/disable-gateway-port-translation: 'true'
      kubernetes.io/service-name: knative-local-gateway
      networking.knative.dev/ingress-provider: istio
    name: knative-local-gateway-whfcj
    namespace: istio-system
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: knative-local-gateway
      uid: a7977bda-1552-45b0-81ef-0ae8f5310af2
    resourceVersion: '370'
    uid: a4ba783f-1c99-4c6c-aec6-e1f83a8d831a
  ports:
  - name: https
    port: 8444
    protocol: TCP
  - name: http2
    port: 8081
    protocol: TCP
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints:
  - addresses:
    - 10.244.2.101
    conditions:
      ready: true
  - addresses:
    - 10.244.2.102
    conditions:
      ready: true
  - addresses:
    - 10.244.2.103
    conditions:
      ready: true
  kind: EndpointSlice
  metadata:
    creationTimestamp: '2026-11-30T03:57:30Z'
    generateName: activator-service-
    generation: 1
    labels:
      app: activator
      endpointslice.kubernetes.io/managed-by: endpointslicemirroring-controller.k8s.io
      kubernetes.io/service-name: activator-service
    name: activator-service-98pp7
    namespace: knative-serving
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Endpoints
      name: activator-service
      uid: f518963e-67bd-4f84-8061-ebc3c2f30e7d
    resourceVersion: '290'
    uid: 435cea10-62aa-4fdd-a7a2-ba0885a0ca75
  ports:
  - name: http-metrics
    port: 9090
    protocol: TCP
  - name: https
    port: 8112
    protocol: TCP
  - name: http-profiling
    port: 8008
    protocol: TCP
  - name: http2
    port: 8013
    protocol: TCP
  - name: http
    port: 8012
    protocol: TCP
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints:
  - addresses:
    - 10.244.0.22
    conditions:
      ready: true
      serving: true
      terminating: false
  kind: EndpointSlice
  metadata:
    creationTimestamp: '2026-11-30T03:57:51Z'
    generation: 1
    labels:
      kubernetes.io/service-name: autoscaler-bucket-00-of-01
    name: autoscaler-bucket-00-of-01
    namespace: knative-serving
    resourceVersion: '325'
    uid: a99e2e31-cd47-4919-b0d8-a0e6314c43d7
  ports:
  - name: http
    port: 8080
    protocol: TCP
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints:
  - addresses:
    - 10.244.0.24
    conditions:
      ready: true
  kind: EndpointSlice
  metadata:
    creationTimestamp: '2026-11-30T03:57:30Z'
    generateName: webhook-
    generation: 1
    labels:
      bed: keep
      endpointslice.kubernetes.io/managed-by: endpointslicemirroring-controller.k8s.io
      kubernetes.io/service-name: webhook
    name: webhook-jqvhs
    namespace: knative-serving
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Endpoints
      name: webhook
      uid: 44bb8140-12d4-44ba-af24-6bc0b93d99b3
    resourceVersion: '286'
    uid: ba867461-00b2-4cf8-aa19-a0ddb17766fe
  ports:
  - name: https-webhook
    port: 8443
    protocol: TCP
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints:
  - addresses:
    - 10.244.2.101
    conditions:
      ready: true
  - addresses:
    - 10.244.2.102
    conditions:
      ready: true
  - addresses:
    - 10.244.2.103
    conditions:
      ready: true
  kind: EndpointSlice
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
      serving.knative.dev/progress-deadline: 15s
    creationTimestamp: '2026-11-30T03:58:19Z'
    generation: 2
    labels:
      app: failing-00001
      endpointslice.kubernetes.io/managed-by: endpointslicemirroring-controller.k8s.io
      kubernetes.io/service-name: failing-00001
      networking.internal.knative.dev/serverlessservice: failing-00001
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: failing
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 098e03f3-a24e-4474-9af3-52e15b9dd52c
      serving.knative.dev/revision: failing-00001
      serving.knative.dev/revisionUID: f0c41ed4-e51b-4f08-bdad-b5a52fcd1a82
      serving.knative.dev/service: failing
      serving.knative.dev/serviceUID: 499605b5-2c6f-4e12-9db6-c5068a28146d
    name: failing-00001-g5svw
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Endpoints
      name: failing-00001
      uid: 7f8ef62f-3f93-4dfe-9d1b-172668545604
    resourceVersion: '2407'
    uid: f9c32fea-f481-461c-b1a5-6d2bfa2a62e9
  ports:
  - name: https
    port: 8112
    protocol: TCP
  - name: http
    port: 8012
    protocol: TCP
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints: null
  kind: EndpointSlice
  metadata:
    creationTimestamp: '2026-11-30T03:58:19Z'
    generateName: failing-00001-private-
    generation: 3
    labels:
      app: failing-00001
      endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
      kubernetes.io/service-name: failing-00001-private
      networking.internal.knative.dev/serverlessservice: failing-00001
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: failing
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 098e03f3-a24e-4474-9af3-52e15b9dd52c
      serving.knative.dev/revision: failing-00001
      serving.knative.dev/revisionUID: f0c41ed4-e51b-4f08-bdad-b5a52fcd1a82
      serving.knative.dev/service: failing
      serving.knative.dev/serviceUID: 499605b5-2c6f-4e12-9db6-c5068a28146d
    name: failing-00001-private-7whfc
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: failing-00001-private
      uid: 9e137398-3e05-4fe7-80b5-395b491640ec
    resourceVersion: '3598'
    uid: 783df452-f8c1-4362-9b54-16ae35b7fc9a
  ports: null
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints:
  - addresses:
    - 10.244.2.101
    conditions:
      ready: true
  - addresses:
    - 10.244.2.102
    conditions:
      ready: true
  - addresses:
    - 10.244.2.103
    conditions:
      ready: true
  kind: EndpointSlice
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
      serving.knative.dev/progress-deadline: 15s
    creationTimestamp: '2026-11-30T03:58:36Z'
    generation: 2
    labels:
      app: failing-00002
      endpointslice.kubernetes.io/managed-by: endpointslicemirroring-controller.k8s.io
      kubernetes.io/service-name: failing-00002
      networking.internal.knative.dev/serverlessservice: failing-00002
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: failing
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: 098e03f3-a24e-4474-9af3-52e15b9dd52c
      serving.knative.dev/revision: failing-00002
      serving.knative.dev/revisionUID: 8c26a251-8a48-4806-ab17-3f026fa0b317
      serving.knative.dev/service: failing
      serving.knative.dev/serviceUID: 499605b5-2c6f-4e12-9db6-c5068a28146d
    name: failing-00002-n72sh
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Endpoints
      name: failing-00002
      uid: df14d29c-f4f6-4dd1-97c2-83598485feae
    resourceVersion: '3644'
    uid: 17c28aea-e557-42d2-8f0b-796b77224aa0
  ports:
  - name: https
    port: 8112
    protocol: TCP
  - name: http
    port: 8012
    protocol: TCP
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints: null
  kind: EndpointSlice
  metadata:
    annotations:
      endpoints.kubernetes.io/last-change-trigger-time: '2026-11-30T03:58:35Z'
    creationTimestamp: '2026-11-30T03:58:36Z'
    generateName: failing-00002-private-
    generation: 1
    labels:
      app: failing-00002
      endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
      kubernetes.io/service-name: failing-00002-private
      networking.internal.knative.dev/serverlessservice: failing-00002
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: failing
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: 098e03f3-a24e-4474-9af3-52e15b9dd52c
      serving.knative.dev/revision: failing-00002
      serving.knative.dev/revisionUID: 8c26a251-8a48-4806-ab17-3f026fa0b317
      serving.knative.dev/service: failing
      serving.knative.dev/serviceUID: 499605b5-2c6f-4e12-9db6-c5068a28146d
    name: failing-00002-private-wmzb8
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: failing-00002-private
      uid: a5bf28be-6e9a-44c6-aeb7-9444b77fc176
    resourceVersion: '3479'
    uid: d83556eb-ffaa-48c3-aa6c-c711d8f27556
  ports: null
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints: null
  kind: EndpointSlice
  metadata:
    creationTimestamp: '2026-11-30T03:58:03Z'
    generateName: grpc-00001-private-
    generation: 3
    labels:
      app: grpc-00001
      endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
      kubernetes.io/service-name: grpc-00001-private
      networking.internal.knative.dev/serverlessservice: grpc-00001
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: grpc
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 02247fe2-b719-4c28-b345-db860d0e314f
      serving.knative.dev/revision: grpc-00001
      serving.knative.dev/revisionUID: e0729054-1d75-48a0-811a-e58be266ca34
      serving.knative.dev/service: grpc
      serving.knative.dev/serviceUID: 3570bd9d-6a9a-4aeb-957f-0893c60b374d
    name: grpc-00001-private-c6bbc
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: grpc-00001-private
      uid: c43d646c-c25e-45dd-b54b-4bbcec4515c5
    resourceVersion: '2592'
    uid: 006363d7-d2b8-4877-94fb-3b3a8d5ef7a3
  ports: null
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints:
  - addresses:
    - 10.244.2.101
    conditions:
      ready: true
  - addresses:
    - 10.244.2.102
    conditions:
      ready: true
  - addresses:
    - 10.244.2.103
    conditions:
      ready: true
  kind: EndpointSlice
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:04Z'
    generation: 2
    labels:
      app: grpc-00001
      endpointslice.kubernetes.io/managed-by: endpointslicemirroring-controller.k8s.io
      kubernetes.io/service-name: grpc-00001
      networking.internal.knative.dev/serverlessservice: grpc-00001
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: grpc
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 02247fe2-b719-4c28-b345-db860d0e314f
      serving.knative.dev/revision: grpc-00001
      serving.knative.dev/revisionUID: e0729054-1d75-48a0-811a-e58be266ca34
      serving.knative.dev/service: grpc
      serving.knative.dev/serviceUID: 3570bd9d-6a9a-4aeb-957f-0893c60b374d
    name: grpc-00001-schxg
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Endpoints
      name: grpc-00001
      uid: 55d5c4e9-756a-411b-8bdf-2a741cd5c943
    resourceVersion: '1108'
    uid: 7e167406-45a8-4bc3-8974-a849bcaf3e99
  ports:
  - name: https
    port: 8112
    protocol: TCP
  - name: http2
    port: 8013
    protocol: TCP
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints:
  - addresses:
    - 10.244.2.101
    conditions:
      ready: true
  - addresses:
    - 10.244.2.102
    conditions:
      ready: true
  - addresses:
    - 10.244.2.103
    conditions:
      ready: true
  kind: EndpointSlice
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:06Z'
    generation: 2
    labels:
      app: rolling-00001
      endpointslice.kubernetes.io/managed-by: endpointslicemirroring-controller.k8s.io
      kubernetes.io/service-name: rolling-00001
      networking.internal.knative.dev/serverlessservice: rolling-00001
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: rolling
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: bb2454e5-9aba-4f2d-bf8d-8abbe7f38754
      serving.knative.dev/revision: rolling-00001
      serving.knative.dev/revisionUID: 84c646b4-70b5-410e-8d30-1fda9cc8dfd5
      serving.knative.dev/service: rolling
      serving.knative.dev/serviceUID: c2d30c9b-04e2-4bb6-ad11-c24def2767e2
    name: rolling-00001-p8fpn
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Endpoints
      name: rolling-00001
      uid: f85efa6e-9297-4491-9910-26ec1ae7a7c8
    resourceVersion: '1306'
    uid: c8f32464-4357-4f6e-8e86-767a2f1ffc41
  ports:
  - name: https
    port: 8112
    protocol: TCP
  - name: http
    port: 8012
    protocol: TCP
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints: null
  kind: EndpointSlice
  metadata:
    creationTimestamp: '2026-11-30T03:58:05Z'
    generateName: rolling-00001-private-
    generation: 3
    labels:
      app: rolling-00001
      endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
      kubernetes.io/service-name: rolling-00001-private
      networking.internal.knative.dev/serverlessservice: rolling-00001
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: rolling
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: bb2454e5-9aba-4f2d-bf8d-8abbe7f38754
      serving.knative.dev/revision: rolling-00001
      serving.knative.dev/revisionUID: 84c646b4-70b5-410e-8d30-1fda9cc8dfd5
      serving.knative.dev/service: rolling
      serving.knative.dev/serviceUID: c2d30c9b-04e2-4bb6-ad11-c24def2767e2
    name: rolling-00001-private-9nx5n
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: rolling-00001-private
      uid: ee349db0-a29a-467e-a6ae-4d50dbc0e2e6
    resourceVersion: '2741'
    uid: 1b449fe6-50ab-4901-a6f2-885739cd95c6
  ports: null
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints: null
  kind: EndpointSlice
  metadata:
    creationTimestamp: '2026-11-30T03:58:48Z'
    generateName: rolling-00002-private-
    generation: 3
    labels:
      app: rolling-00002
      endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
      kubernetes.io/service-name: rolling-00002-private
      networking.internal.knative.dev/serverlessservice: rolling-00002
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: rolling
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: bb2454e5-9aba-4f2d-bf8d-8abbe7f38754
      serving.knative.dev/revision: rolling-00002
      serving.knative.dev/revisionUID: 28c7a532-8cfb-49f0-8407-f169086db66b
      serving.knative.dev/service: rolling
      serving.knative.dev/serviceUID: c2d30c9b-04e2-4bb6-ad11-c24def2767e2
    name: rolling-00002-private-x84qb
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: rolling-00002-private
      uid: f88fe18c-881d-481a-968b-90abe5747dc3
    resourceVersion: '4719'
    uid: 2abf520a-f0ab-4274-92be-2502a9816c52
  ports: null
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints:
  - addresses:
    - 10.244.2.102
    conditions:
      ready: true
  - addresses:
    - 10.244.2.101
    conditions:
      ready: true
  - addresses:
    - 10.244.2.103
    conditions:
      ready: true
  kind: EndpointSlice
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:48Z'
    generation: 2
    labels:
      app: rolling-00002
      endpointslice.kubernetes.io/managed-by: endpointslicemirroring-controller.k8s.io
      kubernetes.io/service-name: rolling-00002
      networking.internal.knative.dev/serverlessservice: rolling-00002
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: rolling
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: bb2454e5-9aba-4f2d-bf8d-8abbe7f38754
      serving.knative.dev/revision: rolling-00002
      serving.knative.dev/revisionUID: 28c7a532-8cfb-49f0-8407-f169086db66b
      serving.knative.dev/service: rolling
      serving.knative.dev/serviceUID: c2d30c9b-04e2-4bb6-ad11-c24def2767e2
    name: rolling-00002-v5kmw
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Endpoints
      name: rolling-00002
      uid: c9b52ddc-8952-4f21-be6a-04d9d34b627a
    resourceVersion: '4362'
    uid: e0c6793a-6a8b-4d4a-bd3c-441074e8ec16
  ports:
  - name: https
    port: 8112
    protocol: TCP
  - name: http
    port: 8012
    protocol: TCP
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints: null
  kind: EndpointSlice
  metadata:
    creationTimestamp: '2026-11-30T03:58:00Z'
    generateName: split-v1-private-
    generation: 3
    labels:
      app: split-v1
      endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
      kubernetes.io/service-name: split-v1-private
      networking.internal.knative.dev/serverlessservice: split-v1
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: split
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 84da06b5-c7a5-4424-b73c-f28e0dd60944
      serving.knative.dev/revision: split-v1
      serving.knative.dev/revisionUID: dc28003f-eeb3-47d8-9709-0e34ff777c18
      serving.knative.dev/service: split
      serving.knative.dev/serviceUID: afd9b2c0-d4fd-43a2-a21e-d23c7cc467e3
    name: split-v1-private-gz698
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: split-v1-private
      uid: 24c8d157-863d-4bfa-a83e-fef9978d8636
    resourceVersion: '2353'
    uid: 562b3a6f-46b9-4b31-ad3f-9c8ec8376d10
  ports: null
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints:
  - addresses:
    - 10.244.2.103
    conditions:
      ready: true
  - addresses:
    - 10.244.2.101
    conditions:
      ready: true
  - addresses:
    - 10.244.2.102
    conditions:
      ready: true
  kind: EndpointSlice
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:01Z'
    generation: 2
    labels:
      app: split-v1
      endpointslice.kubernetes.io/managed-by: endpointslicemirroring-controller.k8s.io
      kubernetes.io/service-name: split-v1
      networking.internal.knative.dev/serverlessservice: split-v1
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: split
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 84da06b5-c7a5-4424-b73c-f28e0dd60944
      serving.knative.dev/revision: split-v1
      serving.knative.dev/revisionUID: dc28003f-eeb3-47d8-9709-0e34ff777c18
      serving.knative.dev/service: split
      serving.knative.dev/serviceUID: afd9b2c0-d4fd-43a2-a21e-d23c7cc467e3
    name: split-v1-xpfl7
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Endpoints
      name: split-v1
      uid: f7e126c0-e924-49c5-8186-7110755e2648
    resourceVersion: '676'
    uid: d3c7821a-5f39-4172-89e4-94f4c92bd0ef
  ports:
  - name: https
    port: 8112
    protocol: TCP
  - name: http
    port: 8012
    protocol: TCP
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints:
  - addresses:
    - 10.244.2.103
    conditions:
      ready: true
  - addresses:
    - 10.244.2.101
    conditions:
      ready: true
  - addresses:
    - 10.244.2.102
    conditions:
      ready: true
  kind: EndpointSlice
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:33Z'
    generation: 2
    labels:
      app: split-v2
      endpointslice.kubernetes.io/managed-by: endpointslicemirroring-controller.k8s.io
      kubernetes.io/service-name: split-v2
      networking.internal.knative.dev/serverlessservice: split-v2
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: split
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: 84da06b5-c7a5-4424-b73c-f28e0dd60944
      serving.knative.dev/revision: split-v2
      serving.knative.dev/revisionUID: 32e35ad4-6ccd-4050-922e-0be33646e81a
      serving.knative.dev/service: split
      serving.knative.dev/serviceUID: afd9b2c0-d4fd-43a2-a21e-d23c7cc467e3
    name: split-v2-6rx8v
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Endpoints
      name: split-v2
      uid: 9d6fe7cb-b8c0-4d7f-b7b3-39f12e2183b1
    resourceVersion: '3079'
    uid: d71cec25-9986-4ddc-aac6-2ab7486ac738
  ports:
  - name: https
    port: 8112
    protocol: TCP
  - name: http
    port: 8012
    protocol: TCP
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints: null
  kind: EndpointSlice
  metadata:
    creationTimestamp: '2026-11-30T03:58:33Z'
    generateName: split-v2-private-
    generation: 3
    labels:
      app: split-v2
      endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
      kubernetes.io/service-name: split-v2-private
      networking.internal.knative.dev/serverlessservice: split-v2
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: split
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: 84da06b5-c7a5-4424-b73c-f28e0dd60944
      serving.knative.dev/revision: split-v2
      serving.knative.dev/revisionUID: 32e35ad4-6ccd-4050-922e-0be33646e81a
      serving.knative.dev/service: split
      serving.knative.dev/serviceUID: afd9b2c0-d4fd-43a2-a21e-d23c7cc467e3
    name: split-v2-private-f5k99
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: split-v2-private
      uid: f7eb0874-ed3e-4bc4-a193-bc65476a7f12
    resourceVersion: '4251'
    uid: 4c0c152f-5b71-4fe6-a8f5-a50f33fd1faf
  ports: null
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints: null
  kind: EndpointSlice
  metadata:
    creationTimestamp: '2026-11-30T03:58:20Z'
    generateName: tag-local-00001-private-
    generation: 3
    labels:
      app: tag-local-00001
      endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
      kubernetes.io/service-name: tag-local-00001-private
      networking.internal.knative.dev/serverlessservice: tag-local-00001
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: tag-local
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: cccea65a-dd79-4302-a300-cff57352a572
      serving.knative.dev/revision: tag-local-00001
      serving.knative.dev/revisionUID: 752980a0-524b-433f-83c2-a2ae0ead3be1
      serving.knative.dev/service: tag-local
      serving.knative.dev/serviceUID: b715d81e-3a90-4016-aa91-ef63426867c7
    name: tag-local-00001-private-lwfn8
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: tag-local-00001-private
      uid: 583e9a46-e39e-47e9-bc8c-3abe59a65e64
    resourceVersion: '3890'
    uid: a93612a7-3d84-4e0e-993b-85438af6ffd8
  ports: null
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints:
  - addresses:
    - 10.244.2.101
    conditions:
      ready: true
  - addresses:
    - 10.244.2.102
    conditions:
      ready: true
  - addresses:
    - 10.244.2.103
    conditions:
      ready: true
  kind: EndpointSlice
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:20Z'
    generation: 2
    labels:
      app: tag-local-00001
      endpointslice.kubernetes.io/managed-by: endpointslicemirroring-controller.k8s.io
      kubernetes.io/service-name: tag-local-00001
      networking.internal.knative.dev/serverlessservice: tag-local-00001
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: tag-local
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: cccea65a-dd79-4302-a300-cff57352a572
      serving.knative.dev/revision: tag-local-00001
      serving.knative.dev/revisionUID: 752980a0-524b-433f-83c2-a2ae0ead3be1
      serving.knative.dev/service: tag-local
      serving.knative.dev/serviceUID: b715d81e-3a90-4016-aa91-ef63426867c7
    name: tag-local-00001-vn2sv
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Endpoints
      name: tag-local-00001
      uid: 1145763e-1892-4871-8e6a-96f548734f3b
    resourceVersion: '2508'
    uid: 7ecb87dc-5e97-4eb6-a09c-7de81021bdaf
  ports:
  - name: https
    port: 8112
    protocol: TCP
  - name: http
    port: 8012
    protocol: TCP
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints:
  - addresses:
    - 10.244.2.101
    conditions:
      ready: true
  - addresses:
    - 10.244.2.102
    conditions:
      ready: true
  - addresses:
    - 10.244.2.103
    conditions:
      ready: true
  kind: EndpointSlice
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:36Z'
    generation: 2
    labels:
      app: tag-local-00002
      endpointslice.kubernetes.io/managed-by: endpointslicemirroring-controller.k8s.io
      kubernetes.io/service-name: tag-local-00002
      networking.internal.knative.dev/serverlessservice: tag-local-00002
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: tag-local
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: cccea65a-dd79-4302-a300-cff57352a572
      serving.knative.dev/revision: tag-local-00002
      serving.knative.dev/revisionUID: 32563bc4-c5c6-483b-9012-4b4161639b4e
      serving.knative.dev/service: tag-local
      serving.knative.dev/serviceUID: b715d81e-3a90-4016-aa91-ef63426867c7
    name: tag-local-00002-kxp7g
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Endpoints
      name: tag-local-00002
      uid: 29e6f371-bab3-4384-bef2-5de471d569f5
    resourceVersion: '3705'
    uid: e6c84272-c102-401c-bc9b-d20ef0a260ba
  ports:
  - name: https
    port: 8112
    protocol: TCP
  - name: http
    port: 8012
    protocol: TCP
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints: null
  kind: EndpointSlice
  metadata:
    creationTimestamp: '2026-11-30T03:58:36Z'
    generateName: tag-local-00002-private-
    generation: 3
    labels:
      app: tag-local-00002
      endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
      kubernetes.io/service-name: tag-local-00002-private
      networking.internal.knative.dev/serverlessservice: tag-local-00002
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: tag-local
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: cccea65a-dd79-4302-a300-cff57352a572
      serving.knative.dev/revision: tag-local-00002
      serving.knative.dev/revisionUID: 32563bc4-c5c6-483b-9012-4b4161639b4e
      serving.knative.dev/service: tag-local
      serving.knative.dev/serviceUID: b715d81e-3a90-4016-aa91-ef63426867c7
    name: tag-local-00002-private-4qmsc
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: tag-local-00002-private
      uid: 51ce075d-67ed-4158-a7f9-7b1aadc53631
    resourceVersion: '4560'
    uid: 95e68756-08ac-421d-b919-b8f20af66558
  ports: null
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints:
  - addresses:
    - 10.244.1.29
    conditions:
      ready: true
      serving: true
      terminating: false
    nodeName: bed-0
    targetRef:
      kind: Pod
      name: warm-00001-deployment-57f8fbc967-sh2qq
      namespace: shop
      uid: 4baccbb7-10ca-460e-a991-8dd05235786b
  - addresses:
    - 10.244.1.35
    conditions:
      ready: true
      serving: true
      terminating: false
    nodeName: bed-0
    targetRef:
      kind: Pod
      name: warm-00001-deployment-57f8fbc967-jk6gg
      namespace: shop
      uid: b093af69-f03d-418b-9293-2b05833cc648
  kind: EndpointSlice
  metadata:
    annotations:
      endpoints.kubernetes.io/last-change-trigger-time: '2026-11-30T03:58:10Z'
    creationTimestamp: '2026-11-30T03:58:07Z'
    generateName: warm-00001-private-
    generation: 3
    labels:
      app: warm-00001
      endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
      kubernetes.io/service-name: warm-00001-private
      networking.internal.knative.dev/serverlessservice: warm-00001
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: warm
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 354a5916-a8dc-4172-b044-2f742bdd42b8
      serving.knative.dev/revision: warm-00001
      serving.knative.dev/revisionUID: f2f50eff-f91a-4695-93f2-f0c2e77c10cd
      serving.knative.dev/service: warm
      serving.knative.dev/serviceUID: 761d3d7d-087e-474d-921c-2719a1cb80ba
    name: warm-00001-private-jtt8t
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: warm-00001-private
      uid: 05e48f3b-dbce-4998-9ae7-c4712f6898f4
    resourceVersion: '1578'
    uid: 3b7b7168-f758-4c4a-b02f-61176ab83785
  ports:
  - name: http-usermetric
    port: 9091
    protocol: TCP
  - name: http-autometric
    port: 9090
    protocol: TCP
  - name: https
    port: 8112
    protocol: TCP
  - name: http
    port: 8012
    protocol: TCP
  - name: http-istio
    port: 8012
    protocol: TCP
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints:
  - addresses:
    - 10.244.2.101
    conditions:
      ready: true
  - addresses:
    - 10.244.2.102
    conditions:
      ready: true
  - addresses:
    - 10.244.2.103
    conditions:
      ready: true
  kind: EndpointSlice
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      autoscaling.knative.dev/max-scale: '5'
      autoscaling.knative.dev/min-scale: '2'
      autoscaling.knative.dev/target: '50'
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:08Z'
    generation: 2
    labels:
      app: warm-00001
      endpointslice.kubernetes.io/managed-by: endpointslicemirroring-controller.k8s.io
      kubernetes.io/service-name: warm-00001
      networking.internal.knative.dev/serverlessservice: warm-00001
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: warm
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 354a5916-a8dc-4172-b044-2f742bdd42b8
      serving.knative.dev/revision: warm-00001
      serving.knative.dev/revisionUID: f2f50eff-f91a-4695-93f2-f0c2e77c10cd
      serving.knative.dev/service: warm
      serving.knative.dev/serviceUID: 761d3d7d-087e-474d-921c-2719a1cb80ba
    name: warm-00001-xzfvr
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Endpoints
      name: warm-00001
      uid: 82e0cb5c-1fec-47d4-a3ec-ed2aaec0f0de
    resourceVersion: '1545'
    uid: 91ac0788-13cf-4368-b309-a75865103b80
  ports:
  - name: https
    port: 8112
    protocol: TCP
  - name: http
    port: 8012
    protocol: TCP
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints: null
  kind: EndpointSlice
  metadata:
    creationTimestamp: '2026-11-30T03:58:15Z'
    generateName: web-a-00001-private-
    generation: 3
    labels:
      app: web-a-00001
      endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
      kubernetes.io/service-name: web-a-00001-private
      networking.internal.knative.dev/serverlessservice: web-a-00001
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: web-a
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: d20390ea-b2d6-485e-9d0d-31205bd456bd
      serving.knative.dev/revision: web-a-00001
      serving.knative.dev/revisionUID: 5cd51559-3b98-4274-b147-d1b4b25488a6
    name: web-a-00001-private-l4m2c
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: web-a-00001-private
      uid: cdb883fe-6f6f-4426-b79b-ee0ce3ecf081
    resourceVersion: '2941'
    uid: b43d02ad-30ac-44fc-8ff7-bdf971228a9d
  ports: null
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints:
  - addresses:
    - 10.244.2.101
    conditions:
      ready: true
  - addresses:
    - 10.244.2.102
    conditions:
      ready: true
  - addresses:
    - 10.244.2.103
    conditions:
      ready: true
  kind: EndpointSlice
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:16Z'
    generation: 2
    labels:
      app: web-a-00001
      endpointslice.kubernetes.io/managed-by: endpointslicemirroring-controller.k8s.io
      kubernetes.io/service-name: web-a-00001
      networking.internal.knative.dev/serverlessservice: web-a-00001
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: web-a
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: d20390ea-b2d6-485e-9d0d-31205bd456bd
      serving.knative.dev/revision: web-a-00001
      serving.knative.dev/revisionUID: 5cd51559-3b98-4274-b147-d1b4b25488a6
    name: web-a-00001-wkmkc
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Endpoints
      name: web-a-00001
      uid: be582409-2c5c-4ed8-abf6-fd83c0a9695e
    resourceVersion: '2129'
    uid: a5c85dc9-13f5-4150-bf2c-993e28f71322
  ports:
  - name: https
    port: 8112
    protocol: TCP
  - name: http
    port: 8012
    protocol: TCP
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints:
  - addresses:
    - 10.244.2.101
    conditions:
      ready: true
  - addresses:
    - 10.244.2.102
    conditions:
      ready: true
  - addresses:
    - 10.244.2.103
    conditions:
      ready: true
  kind: EndpointSlice
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:19Z'
    generation: 2
    labels:
      app: web-b-00001
      endpointslice.kubernetes.io/managed-by: endpointslicemirroring-controller.k8s.io
      kubernetes.io/service-name: web-b-00001
      networking.internal.knative.dev/serverlessservice: web-b-00001
      networking.internal.knative.dev/serviceType: Public
      serving.knative.dev/configuration: web-b
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: d7d718d7-4c41-4b4b-a3f7-8ff8aa7e870f
      serving.knative.dev/revision: web-b-00001
      serving.knative.dev/revisionUID: aff3f6a0-1d69-444e-bc23-efe414b0ee64
    name: web-b-00001-clg4c
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Endpoints
      name: web-b-00001
      uid: 3233b442-5fd6-4806-af18-28e618ca6a49
    resourceVersion: '2391'
    uid: 8ad1833c-74c9-43f9-878a-b4548220109e
  ports:
  - name: https
    port: 8112
    protocol: TCP
  - name: http
    port: 8012
    protocol: TCP
- addressType: IPv4
  apiVersion: discovery.k8s.io/v1
  endpoints: null
  kind: EndpointSlice
  metadata:
    creationTimestamp: '2026-11-30T03:58:18Z'
    generateName: web-b-00001-private-
    generation: 3
    labels:
      app: web-b-00001
      endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
      kubernetes.io/service-name: web-b-00001-private
      networking.internal.knative.dev/serverlessservice: web-b-00001
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: web-b
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: d7d718d7-4c41-4b4b-a3f7-8ff8aa7e870f
      serving.knative.dev/revision: web-b-00001
      serving.knative.dev/revisionUID: aff3f6a0-1d69-444e-bc23-efe414b0ee64
    name: web-b-00001-private-br5dn
    namespace: shop
    ownerReferences:
    - apiVersion: v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: web-b-00001-private
      uid: d5cbdf64-359e-4fc0-95df-ef210217f7f5
    resourceVersion: '3656'
    uid: d078337c-b96c-4942-a28c-6287b4759c23
  ports: null
