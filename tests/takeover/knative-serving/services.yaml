apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Service
  metadata:
    annotations: {}
    creationTimestamp: '2026-11-30T03:57:52Z'
    labels:
      app: istio-ingressgateway
      istio: ingressgateway
    name: istio-ingressgateway
    namespace: istio-system
    resourceVersion: '349'
    uid: 03e1fbfc-1e16-4b9a-af42-1f8a7acd2f4e
  spec:
    allocateLoadBalancerNodePorts: true
    clusterIP: 10.96.141.227
    clusterIPs:
    - 10.96.141.227
    externalTrafficPolicy: Cluster
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http2
      nodePort: 32047
      port: 80
      protocol: TCP
      targetPort: 8080
    - name: https
      nodePort: 31660
      port: 443
      protocol: TCP
      targetPort: 8443
    selector:
      istio: ingressgateway
    sessionAffinity: None
    type: LoadBalancer
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations: {}
    creationTimestamp: '2026-11-30T03:57:58Z'
    labels:
      app.kubernetes.io/component: net-istio
      app.kubernetes.io/name: knative-serving
      app.kubernetes.io/version: devel
      experimental.istio.io/disable-gateway-port-translation: 'true'
      networking.knative.dev/ingress-provider: istio
    name: knative-local-gateway
    namespace: istio-system
    resourceVersion: '368'
    uid: a7977bda-1552-45b0-81ef-0ae8f5310af2
  spec:
    clusterIP: 10.96.44.181
    clusterIPs:
    - 10.96.44.181
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http2
      port: 80
      protocol: TCP
      targetPort: 8081
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8444
    selector:
      istio: ingressgateway
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations: {}
    creationTimestamp: '2026-11-30T03:57:30Z'
    labels:
      app: activator
    name: activator-service
    namespace: knative-serving
    resourceVersion: '288'
    uid: d7f556d1-8b89-4d52-ac9c-2b8d263ccfab
  spec:
    clusterIP: 10.96.220.1
    clusterIPs:
    - 10.96.220.1
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http-metrics
      port: 9090
      protocol: TCP
      targetPort: 9090
    - name: http-profiling
      port: 8008
      protocol: TCP
      targetPort: 8008
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: http2
      port: 81
      protocol: TCP
      targetPort: 8013
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    creationTimestamp: '2026-11-30T03:57:51Z'
    name: autoscaler-bucket-00-of-01
    namespace: knative-serving
    resourceVersion: '324'
    uid: 18860f39-95ed-49bc-8081-40851cff6aa9
  spec:
    clusterIP: 10.96.165.215
    clusterIPs:
    - 10.96.165.215
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 8080
      protocol: TCP
      targetPort: 8080
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations: {}
    creationTimestamp: '2026-11-30T03:57:30Z'
    labels:
      app: webhook
      bed: keep
      role: webhook
    name: webhook
    namespace: knative-serving
    resourceVersion: '284'
    uid: ccf1a507-4b20-4e2e-a9fc-d3b17889457c
  spec:
    clusterIP: 10.96.136.85
    clusterIPs:
    - 10.96.136.85
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: https-webhook
      port: 443
      protocol: TCP
      targetPort: 8443
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:35Z'
    labels:
      app: prod
      serving.knative.dev/route: web
    name: a-web
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Route
      name: web
      uid: 5a66d137-7591-4c6b-b75c-d8f72eaaec3c
    resourceVersion: '3804'
    uid: 404080bd-0505-4006-b5fc-8f7ca3aa71b0
  spec:
    externalName: knative-local-gateway.istio-system.svc.cluster.local
    ports:
    - appProtocol: kubernetes.io/h2c
      name: http2
      port: 80
      protocol: TCP
      targetPort: 80
    sessionAffinity: None
    type: ExternalName
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:35Z'
    labels:
      app: prod
      serving.knative.dev/route: web
    name: b-web
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Route
      name: web
      uid: 5a66d137-7591-4c6b-b75c-d8f72eaaec3c
    resourceVersion: '3803'
    uid: c9208561-8179-47ee-9f42-5bc266b14005
  spec:
    externalName: knative-local-gateway.istio-system.svc.cluster.local
    ports:
    - appProtocol: kubernetes.io/h2c
      name: http2
      port: 80
      protocol: TCP
      targetPort: 80
    sessionAffinity: None
    type: ExternalName
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:22Z'
    labels:
      serving.knative.dev/route: failing
      serving.knative.dev/service: failing
    name: failing
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Route
      name: failing
      uid: 335c69a3-47b6-44a1-b8f8-a88c432a8604
    resourceVersion: '2535'
    uid: 6777fa35-ddca-48da-be88-568b931468d8
  spec:
    externalName: knative-local-gateway.istio-system.svc.cluster.local
    ports:
    - appProtocol: kubernetes.io/h2c
      name: http2
      port: 80
      protocol: TCP
      targetPort: 80
    sessionAffinity: None
    type: ExternalName
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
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
    resourceVersion: '2213'
    uid: 55d0b552-66ea-48b6-9940-26e108ef9d1b
  spec:
    clusterIP: 10.96.247.64
    clusterIPs:
    - 10.96.247.64
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
      serving.knative.dev/progress-deadline: 15s
    creationTimestamp: '2026-11-30T03:58:18Z'
    labels:
      app: failing-00001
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
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: failing-00001
      uid: 2853302e-bf9b-4195-a884-e03f6e3cfc5c
    resourceVersion: '2179'
    uid: 9e137398-3e05-4fe7-80b5-395b491640ec
  spec:
    clusterIP: 10.96.13.62
    clusterIPs:
    - 10.96.13.62
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    - name: http-autometric
      port: 9090
      protocol: TCP
      targetPort: http-autometric
    - name: http-usermetric
      port: 9091
      protocol: TCP
      targetPort: http-usermetric
    - name: http-istio
      port: 8012
      protocol: TCP
      targetPort: 8012
    selector:
      serving.knative.dev/revisionUID: f0c41ed4-e51b-4f08-bdad-b5a52fcd1a82
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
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
    resourceVersion: '3502'
    uid: 374205e9-2175-48f1-bb13-a099d725adda
  spec:
    clusterIP: 10.96.100.226
    clusterIPs:
    - 10.96.100.226
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
      serving.knative.dev/progress-deadline: 15s
    creationTimestamp: '2026-11-30T03:58:35Z'
    labels:
      app: failing-00002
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
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: failing-00002
      uid: c3664d6b-4298-44fb-9729-82427a639e0b
    resourceVersion: '3467'
    uid: a5bf28be-6e9a-44c6-aeb7-9444b77fc176
  spec:
    clusterIP: 10.96.63.153
    clusterIPs:
    - 10.96.63.153
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    - name: http-autometric
      port: 9090
      protocol: TCP
      targetPort: http-autometric
    - name: http-usermetric
      port: 9091
      protocol: TCP
      targetPort: http-usermetric
    - name: http-istio
      port: 8012
      protocol: TCP
      targetPort: 8012
    selector:
      serving.knative.dev/revisionUID: 8c26a251-8a48-4806-ab17-3f026fa0b317
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:08Z'
    labels:
      serving.knative.dev/route: grpc
      serving.knative.dev/service: grpc
    name: grpc
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Route
      name: grpc
      uid: 41d5c391-eef2-4253-bdd7-0a4c5342aeae
    resourceVersion: '1616'
    uid: ba859213-775d-40e9-91b9-8e0d5fd83cb3
  spec:
    externalName: knative-local-gateway.istio-system.svc.cluster.local
    ports:
    - appProtocol: kubernetes.io/h2c
      name: http2
      port: 80
      protocol: TCP
      targetPort: 80
    sessionAffinity: None
    type: ExternalName
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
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
    resourceVersion: '942'
    uid: 70102ba1-035d-462f-a4e0-2216611d489a
  spec:
    clusterIP: 10.96.172.216
    clusterIPs:
    - 10.96.172.216
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - appProtocol: kubernetes.io/h2c
      name: http2
      port: 81
      protocol: TCP
      targetPort: 8013
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:03Z'
    labels:
      app: grpc-00001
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
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: grpc-00001
      uid: 932161d0-01cc-4df4-8387-2582710d80c1
    resourceVersion: '924'
    uid: c43d646c-c25e-45dd-b54b-4bbcec4515c5
  spec:
    clusterIP: 10.96.89.240
    clusterIPs:
    - 10.96.89.240
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - appProtocol: kubernetes.io/h2c
      name: http2
      port: 80
      protocol: TCP
      targetPort: 8013
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    - name: http-autometric
      port: 9090
      protocol: TCP
      targetPort: http-autometric
    - name: http-usermetric
      port: 9091
      protocol: TCP
      targetPort: http-usermetric
    - name: http2-istio
      port: 8013
      protocol: TCP
      targetPort: 8013
    selector:
      serving.knative.dev/revisionUID: e0729054-1d75-48a0-811a-e58be266ca34
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:35Z'
    labels:
      networking.knative.dev/visibility: cluster-local
      serving.knative.dev/route: tag-local
      serving.knative.dev/service: tag-local
    name: hidden-tag-local
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Route
      name: tag-local
      uid: 981e9881-fae2-4dc6-bd20-13d7863014b9
    resourceVersion: '4138'
    uid: 5b0d448b-e2e6-47dd-b5e0-a763e619422a
  spec:
    externalName: knative-local-gateway.istio-system.svc.cluster.local
    ports:
    - appProtocol: kubernetes.io/h2c
      name: http2
      port: 80
      protocol: TCP
      targetPort: 80
    sessionAffinity: None
    type: ExternalName
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
      serving.knative.dev/rollout-duration: 24h0m0s
    creationTimestamp: '2026-11-30T03:58:09Z'
    labels:
      serving.knative.dev/route: rolling
      serving.knative.dev/service: rolling
    name: rolling
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Route
      name: rolling
      uid: aee61cfa-6527-4aee-8bb9-689f6647852c
    resourceVersion: '1702'
    uid: c52b9958-a134-49ec-9f86-b4e1c24ae71a
  spec:
    externalName: knative-local-gateway.istio-system.svc.cluster.local
    ports:
    - appProtocol: kubernetes.io/h2c
      name: http2
      port: 80
      protocol: TCP
      targetPort: 80
    sessionAffinity: None
    type: ExternalName
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:05Z'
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
    resourceVersion: '1198'
    uid: 5f1b9c39-079f-436a-b5d8-f26ebc426093
  spec:
    clusterIP: 10.96.138.239
    clusterIPs:
    - 10.96.138.239
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:05Z'
    labels:
      app: rolling-00001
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
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: rolling-00001
      uid: 5d48fc31-4d25-4da6-8e13-4e34e4340917
    resourceVersion: '1168'
    uid: ee349db0-a29a-467e-a6ae-4d50dbc0e2e6
  spec:
    clusterIP: 10.96.225.60
    clusterIPs:
    - 10.96.225.60
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    - name: http-autometric
      port: 9090
      protocol: TCP
      targetPort: http-autometric
    - name: http-usermetric
      port: 9091
      protocol: TCP
      targetPort: http-usermetric
    - name: http-istio
      port: 8012
      protocol: TCP
      targetPort: 8012
    selector:
      serving.knative.dev/revisionUID: 84c646b4-70b5-410e-8d30-1fda9cc8dfd5
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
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
    resourceVersion: '4311'
    uid: f2daf447-b491-49b0-af43-3522b9e57f2b
  spec:
    clusterIP: 10.96.106.63
    clusterIPs:
    - 10.96.106.63
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:48Z'
    labels:
      app: rolling-00002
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
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: rolling-00002
      uid: d947a304-f447-4494-b0c4-bcf3c110a925
    resourceVersion: '4288'
    uid: f88fe18c-881d-481a-968b-90abe5747dc3
  spec:
    clusterIP: 10.96.243.224
    clusterIPs:
    - 10.96.243.224
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    - name: http-autometric
      port: 9090
      protocol: TCP
      targetPort: http-autometric
    - name: http-usermetric
      port: 9091
      protocol: TCP
      targetPort: http-usermetric
    - name: http-istio
      port: 8012
      protocol: TCP
      targetPort: 8012
    selector:
      serving.knative.dev/revisionUID: 28c7a532-8cfb-49f0-8407-f169086db66b
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:02Z'
    labels:
      serving.knative.dev/route: split
      serving.knative.dev/service: split
    name: split
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Route
      name: split
      uid: da758bd9-73b4-4bbc-9c61-44fe492dca2f
    resourceVersion: '961'
    uid: 0a26d762-5fdd-4c12-a3d7-491c563ab1e2
  spec:
    externalName: knative-local-gateway.istio-system.svc.cluster.local
    ports:
    - appProtocol: kubernetes.io/h2c
      name: http2
      port: 80
      protocol: TCP
      targetPort: 80
    sessionAffinity: None
    type: ExternalName
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:00Z'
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
    resourceVersion: '584'
    uid: 2251148a-ba02-46f7-b907-5adb204b9055
  spec:
    clusterIP: 10.96.187.151
    clusterIPs:
    - 10.96.187.151
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:00Z'
    labels:
      app: split-v1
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
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: split-v1
      uid: 49e8e388-6672-4b8a-b429-29193f21726f
    resourceVersion: '554'
    uid: 24c8d157-863d-4bfa-a83e-fef9978d8636
  spec:
    clusterIP: 10.96.36.81
    clusterIPs:
    - 10.96.36.81
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    - name: http-autometric
      port: 9090
      protocol: TCP
      targetPort: http-autometric
    - name: http-usermetric
      port: 9091
      protocol: TCP
      targetPort: http-usermetric
    - name: http-istio
      port: 8012
      protocol: TCP
      targetPort: 8012
    selector:
      serving.knative.dev/revisionUID: dc28003f-eeb3-47d8-9709-0e34ff777c18
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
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
    resourceVersion: '3027'
    uid: dd729359-11d0-4fab-a773-dd32111ecbfc
  spec:
    clusterIP: 10.96.175.209
    clusterIPs:
    - 10.96.175.209
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:33Z'
    labels:
      app: split-v2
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
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: split-v2
      uid: e613ec8a-f746-4cb5-bc83-7511425f6109
    resourceVersion: '3015'
    uid: f7eb0874-ed3e-4bc4-a193-bc65476a7f12
  spec:
    clusterIP: 10.96.128.154
    clusterIPs:
    - 10.96.128.154
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    - name: http-autometric
      port: 9090
      protocol: TCP
      targetPort: http-autometric
    - name: http-usermetric
      port: 9091
      protocol: TCP
      targetPort: http-usermetric
    - name: http-istio
      port: 8012
      protocol: TCP
      targetPort: 8012
    selector:
      serving.knative.dev/revisionUID: 32e35ad4-6ccd-4050-922e-0be33646e81a
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:22Z'
    labels:
      serving.knative.dev/route: tag-local
      serving.knative.dev/service: tag-local
    name: tag-local
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Route
      name: tag-local
      uid: 981e9881-fae2-4dc6-bd20-13d7863014b9
    resourceVersion: '2720'
    uid: d83abf41-3c37-4d7b-8e55-90232edca02c
  spec:
    externalName: knative-local-gateway.istio-system.svc.cluster.local
    ports:
    - appProtocol: kubernetes.io/h2c
      name: http2
      port: 80
      protocol: TCP
      targetPort: 80
    sessionAffinity: None
    type: ExternalName
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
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
    resourceVersion: '2284'
    uid: 079f8f26-eace-48dd-a25c-b43ee12a18da
  spec:
    clusterIP: 10.96.198.184
    clusterIPs:
    - 10.96.198.184
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:20Z'
    labels:
      app: tag-local-00001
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
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: tag-local-00001
      uid: c9c772bf-20a1-42f1-a328-acc24b2dd21e
    resourceVersion: '2270'
    uid: 583e9a46-e39e-47e9-bc8c-3abe59a65e64
  spec:
    clusterIP: 10.96.186.46
    clusterIPs:
    - 10.96.186.46
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    - name: http-autometric
      port: 9090
      protocol: TCP
      targetPort: http-autometric
    - name: http-usermetric
      port: 9091
      protocol: TCP
      targetPort: http-usermetric
    - name: http-istio
      port: 8012
      protocol: TCP
      targetPort: 8012
    selector:
      serving.knative.dev/revisionUID: 752980a0-524b-433f-83c2-a2ae0ead3be1
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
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
    resourceVersion: '3517'
    uid: 6bc75160-665a-4002-b347-64937fb9e7ee
  spec:
    clusterIP: 10.96.207.49
    clusterIPs:
    - 10.96.207.49
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:36Z'
    labels:
      app: tag-local-00002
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
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: tag-local-00002
      uid: f6421244-0838-4685-8d94-19b734724f97
    resourceVersion: '3481'
    uid: 51ce075d-67ed-4158-a7f9-7b1aadc53631
  spec:
    clusterIP: 10.96.104.123
    clusterIPs:
    - 10.96.104.123
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    - name: http-autometric
      port: 9090
      protocol: TCP
      targetPort: http-autometric
    - name: http-usermetric
      port: 9091
      protocol: TCP
      targetPort: http-usermetric
    - name: http-istio
      port: 8012
      protocol: TCP
      targetPort: 8012
    selector:
      serving.knative.dev/revisionUID: 32563bc4-c5c6-483b-9012-4b4161639b4e
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:11Z'
    labels:
      serving.knative.dev/route: warm
      serving.knative.dev/service: warm
    name: warm
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Route
      name: warm
      uid: 6dcccf0a-fc95-4b32-a68c-d591b16b0fe7
    resourceVersion: '1883'
    uid: db637255-00d9-4bca-9a79-314c6fd4c56f
  spec:
    externalName: knative-local-gateway.istio-system.svc.cluster.local
    ports:
    - appProtocol: kubernetes.io/h2c
      name: http2
      port: 80
      protocol: TCP
      targetPort: 80
    sessionAffinity: None
    type: ExternalName
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      autoscaling.knative.dev/max-scale: '5'
      autoscaling.knative.dev/min-scale: '2'
      autoscaling.knative.dev/target: '50'
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:07Z'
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
    resourceVersion: '1373'
    uid: 4762de57-c1b2-4938-abff-7e174cc540a7
  spec:
    clusterIP: 10.96.90.25
    clusterIPs:
    - 10.96.90.25
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      autoscaling.knative.dev/max-scale: '5'
      autoscaling.knative.dev/min-scale: '2'
      autoscaling.knative.dev/target: '50'
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:07Z'
    labels:
      app: warm-00001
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
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: warm-00001
      uid: 61fc9f34-c8ee-47eb-a50e-42db7b528ade
    resourceVersion: '1361'
    uid: 05e48f3b-dbce-4998-9ae7-c4712f6898f4
  spec:
    clusterIP: 10.96.120.219
    clusterIPs:
    - 10.96.120.219
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    - name: http-autometric
      port: 9090
      protocol: TCP
      targetPort: http-autometric
    - name: http-usermetric
      port: 9091
      protocol: TCP
      targetPort: http-usermetric
    - name: http-istio
      port: 8012
      protocol: TCP
      targetPort: 8012
    selector:
      serving.knative.dev/revisionUID: f2f50eff-f91a-4695-93f2-f0c2e77c10cd
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:35Z'
    labels:
      app: prod
      serving.knative.dev/route: web
    name: web
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Route
      name: web
      uid: 5a66d137-7591-4c6b-b75c-d8f72eaaec3c
    resourceVersion: '3802'
    uid: 66d9ae61-9f21-42eb-959a-8744559abd77
  spec:
    externalName: knative-local-gateway.istio-system.svc.cluster.local
    ports:
    - appProtocol: kubernetes.io/h2c
      name: http2
      port: 80
      protocol: TCP
      targetPort: 80
    sessionAffinity: None
    type: ExternalName
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:15Z'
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
    resourceVersion: '1988'
    uid: 499732b3-3822-4438-bb76-ab0d409fb1ab
  spec:
    clusterIP: 10.96.245.109
    clusterIPs:
    - 10.96.245.109
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:15Z'
    labels:
      app: web-a-00001
      networking.internal.knative.dev/serverlessservice: web-a-00001
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: web-a
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: d20390ea-b2d6-485e-9d0d-31205bd456bd
      serving.knative.dev/revision: web-a-00001
      serving.knative.dev/revisionUID: 5cd51559-3b98-4274-b147-d1b4b25488a6
    name: web-a-00001-private
    namespace: shop
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: web-a-00001
      uid: ae4bf541-dcb8-4a0d-a500-6e7a74a4da00
    resourceVersion: '1972'
    uid: cdb883fe-6f6f-4426-b79b-ee0ce3ecf081
  spec:
    clusterIP: 10.96.160.113
    clusterIPs:
    - 10.96.160.113
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    - name: http-autometric
      port: 9090
      protocol: TCP
      targetPort: http-autometric
    - name: http-usermetric
      port: 9091
      protocol: TCP
      targetPort: http-usermetric
    - name: http-istio
      port: 8012
      protocol: TCP
      targetPort: 8012
    selector:
      serving.knative.dev/revisionUID: 5cd51559-3b98-4274-b147-d1b4b25488a6
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:18Z'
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
    resourceVersion: '2198'
    uid: 24163019-3c2e-4ba7-91c1-fd2030cba324
  spec:
    clusterIP: 10.96.73.95
    clusterIPs:
    - 10.96.73.95
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:18Z'
    labels:
      app: web-b-00001
      networking.internal.knative.dev/serverlessservice: web-b-00001
      networking.internal.knative.dev/serviceType: Private
      serving.knative.dev/configuration: web-b
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: d7d718d7-4c41-4b4b-a3f7-8ff8aa7e870f
      serving.knative.dev/revision: web-b-00001
      serving.knative.dev/revisionUID: aff3f6a0-1d69-444e-bc23-efe414b0ee64
    name: web-b-00001-private
    namespace: shop
    ownerReferences:
    - apiVersion: networking.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: ServerlessService
      name: web-b-00001
      uid: 299c66f7-691f-4135-a7e1-c1cda4193cee
    resourceVersion: '2164'
    uid: d5cbdf64-359e-4fc0-95df-ef210217f7f5
  spec:
    clusterIP: 10.96.12.14
    clusterIPs:
    - 10.96.12.14
    internalTrafficPolicy: Cluster
    ipFamilies:
    - IPv4
    ipFamilyPolicy: SingleStack
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    - name: http-autometric
      port: 9090
      protocol: TCP
      targetPort: http-autometric
    - name: http-usermetric
      port: 9091
      protocol: TCP
      targetPort: http-usermetric
    - name: http-istio
      port: 8012
      protocol: TCP
      targetPort: 8012
    selector:
      serving.knative.dev/revisionUID: aff3f6a0-1d69-444e-bc23-efe414b0ee64
    sessionAffinity: None
    type: ClusterIP
  status:
    loadBalancer: {}
- apiVersion: v1
  kind: Service
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:35Z'
    labels:
      serving.knative.dev/route: web-local
    name: web-local
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Route
      name: web-local
      uid: 0747c6b8-e641-4428-9eb4-8bf6ca318d94
    resourceVersion: '3735'
    uid: fb06c468-e096-4e60-9900-2dc9d62af8d7
  spec:
    externalName: knative-local-gateway.istio-system.svc.cluster.local
    ports:
    - appProtocol: kubernetes.io/h2c
      name: http2
      port: 80
      protocol: TCP
      targetPort: 80
    sessionAffinity: None
    type: ExternalName
  status:
    loadBalancer: {}
