apiVersion: v1
kind: List
items:
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: Ingress
  metadata:
    annotations:
      networking.internal.knative.dev/rollout: '{"configurations":[{"configurationName":"failing","percent":100,"revisions":[{"revisionName":"failing-00001","percent":100}],"stepParams":{}}]}'
      networking.knative.dev/ingress.class: istio.ingress.networking.knative.dev
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:22Z'
    finalizers:
    - ingresses.networking.internal.knative.dev
    generation: 1
    labels:
      serving.knative.dev/route: failing
      serving.knative.dev/routeNamespace: shop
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
    resourceVersion: '2511'
    uid: 21004d96-108f-481c-9165-4e98683c6d00
  spec:
    httpOption: Enabled
    rules:
    - hosts:
      - failing.shop
      - failing.shop.svc
      - failing.shop.svc.cluster.local
      http:
        paths:
        - appendHeaders:
            Knative-Serving-Default-Route: 'true'
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: failing-00001
            percent: 100
            serviceName: failing-00001
            serviceNamespace: shop
            servicePort: 80
      visibility: ClusterLocal
    - hosts:
      - failing.shop.example.com
      http:
        paths:
        - appendHeaders:
            Knative-Serving-Default-Route: 'true'
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: failing-00001
            percent: 100
            serviceName: failing-00001
            serviceNamespace: shop
            servicePort: 80
      visibility: ExternalIP
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:22Z'
      status: 'True'
      type: LoadBalancerReady
    - lastTransitionTime: '2026-11-30T03:58:22Z'
      status: 'True'
      type: NetworkConfigured
    - lastTransitionTime: '2026-11-30T03:58:22Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
    privateLoadBalancer:
      ingress:
      - domainInternal: knative-local-gateway.istio-system.svc.cluster.local
    publicLoadBalancer:
      ingress:
      - domainInternal: istio-ingressgateway.istio-system.svc.cluster.local
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: Ingress
  metadata:
    annotations:
      networking.internal.knative.dev/rollout: '{"configurations":[{"configurationName":"grpc","percent":100,"revisions":[{"revisionName":"grpc-00001","percent":100}],"stepParams":{}}]}'
      networking.knative.dev/ingress.class: istio.ingress.networking.knative.dev
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:09Z'
    finalizers:
    - ingresses.networking.internal.knative.dev
    generation: 1
    labels:
      serving.knative.dev/route: grpc
      serving.knative.dev/routeNamespace: shop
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
    resourceVersion: '1600'
    uid: 243f96b3-2a7f-4029-8ab7-ce58cf9afe47
  spec:
    httpOption: Enabled
    rules:
    - hosts:
      - grpc.shop
      - grpc.shop.svc
      - grpc.shop.svc.cluster.local
      http:
        paths:
        - appendHeaders:
            Knative-Serving-Default-Route: 'true'
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: grpc-00001
            percent: 100
            serviceName: grpc-00001
            serviceNamespace: shop
            servicePort: 81
      visibility: ClusterLocal
    - hosts:
      - grpc.shop.example.com
      http:
        paths:
        - appendHeaders:
            Knative-Serving-Default-Route: 'true'
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: grpc-00001
            percent: 100
            serviceName: grpc-00001
            serviceNamespace: shop
            servicePort: 81
      visibility: ExternalIP
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:10Z'
      status: 'True'
      type: LoadBalancerReady
    - lastTransitionTime: '2026-11-30T03:58:09Z'
      status: 'True'
      type: NetworkConfigured
    - lastTransitionTime: '2026-11-30T03:58:10Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
    privateLoadBalancer:
      ingress:
      - domainInternal: knative-local-gateway.istio-system.svc.cluster.local
    publicLoadBalancer:
      ingress:
      - domainInternal: istio-ingressgateway.istio-system.svc.cluster.local
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: Ingress
  metadata:
    annotations:
      networking.internal.knative.dev/rollout: '{"configurations":[{"configurationName":"rolling","percent":100,"revisions":[{"revisionName":"rolling-00001","percent":99},{"revisionName":"rolling-00002","percent":1}],"stepParams":{"starttime":1796011129090121170,"nextStepTime":1796012002384051200,"stepDuration":872717171717,"stepSize":1}}]}'
      networking.knative.dev/ingress.class: istio.ingress.networking.knative.dev
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
      serving.knative.dev/rollout-duration: 24h0m0s
    creationTimestamp: '2026-11-30T03:58:09Z'
    finalizers:
    - ingresses.networking.internal.knative.dev
    generation: 2
    labels:
      serving.knative.dev/route: rolling
      serving.knative.dev/routeNamespace: shop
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
    resourceVersion: '4455'
    uid: 453b2a45-b42b-418a-8905-d03320acb5ac
  spec:
    httpOption: Enabled
    rules:
    - hosts:
      - rolling.shop
      - rolling.shop.svc
      - rolling.shop.svc.cluster.local
      http:
        paths:
        - appendHeaders:
            Knative-Serving-Default-Route: 'true'
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: rolling-00001
            percent: 99
            serviceName: rolling-00001
            serviceNamespace: shop
            servicePort: 80
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: rolling-00002
            percent: 1
            serviceName: rolling-00002
            serviceNamespace: shop
            servicePort: 80
      visibility: ClusterLocal
    - hosts:
      - rolling.shop.example.com
      http:
        paths:
        - appendHeaders:
            Knative-Serving-Default-Route: 'true'
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: rolling-00001
            percent: 99
            serviceName: rolling-00001
            serviceNamespace: shop
            servicePort: 80
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: rolling-00002
            percent: 1
            serviceName: rolling-00002
            serviceNamespace: shop
            servicePort: 80
      visibility: ExternalIP
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:49Z'
      status: 'True'
      type: LoadBalancerReady
    - lastTransitionTime: '2026-11-30T03:58:11Z'
      status: 'True'
      type: NetworkConfigured
    - lastTransitionTime: '2026-11-30T03:58:49Z'
      status: 'True'
      type: Ready
    observedGeneration: 2
    privateLoadBalancer:
      ingress:
      - domainInternal: knative-local-gateway.istio-system.svc.cluster.local
    publicLoadBalancer:
      ingress:
      - domainInternal: istio-ingressgateway.istio-system.svc.cluster.local
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: Ingress
  metadata:
    annotations:
      networking.knative.dev/ingress.class: istio.ingress.networking.knative.dev
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:37Z'
    finalizers:
    - ingresses.networking.internal.knative.dev
    generation: 1
    labels:
      serving.knative.dev/domainMappingNamespace: shop
      serving.knative.dev/domainMappingUID: f96649d1-f429-4dbe-8572-2e42d3e56418
    name: route.example.org
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1beta1
      blockOwnerDeletion: true
      controller: true
      kind: DomainMapping
      name: route.example.org
      uid: f96649d1-f429-4dbe-8572-2e42d3e56418
    resourceVersion: '4037'
    uid: c462f118-427e-4b1c-9e73-d3dff6ce05e4
  spec:
    httpOption: Enabled
    rules:
    - hosts:
      - route.example.org
      http:
        paths:
        - rewriteHost: web.shop.svc.cluster.local
          splits:
          - appendHeaders:
              K-Original-Host: route.example.org
            percent: 100
            serviceName: web
            serviceNamespace: shop
            servicePort: 80
      visibility: ExternalIP
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:39Z'
      status: 'True'
      type: LoadBalancerReady
    - lastTransitionTime: '2026-11-30T03:58:38Z'
      status: 'True'
      type: NetworkConfigured
    - lastTransitionTime: '2026-11-30T03:58:39Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
    privateLoadBalancer:
      ingress:
      - domainInternal: knative-local-gateway.istio-system.svc.cluster.local
    publicLoadBalancer:
      ingress:
      - domainInternal: istio-ingressgateway.istio-system.svc.cluster.local
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: Ingress
  metadata:
    annotations:
      networking.internal.knative.dev/rollout: '{}'
      networking.knative.dev/ingress.class: istio.ingress.networking.knative.dev
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:02Z'
    finalizers:
    - ingresses.networking.internal.knative.dev
    generation: 2
    labels:
      serving.knative.dev/route: split
      serving.knative.dev/routeNamespace: shop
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
    resourceVersion: '3274'
    uid: 24f38d85-2da9-4986-a633-acaaccd80b59
  spec:
    httpOption: Enabled
    rules:
    - hosts:
      - split.shop
      - split.shop.svc
      - split.shop.svc.cluster.local
      http:
        paths:
        - appendHeaders:
            Knative-Serving-Default-Route: 'true'
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: split-v1
            percent: 80
            serviceName: split-v1
            serviceNamespace: shop
            servicePort: 80
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: split-v2
            percent: 20
            serviceName: split-v2
            serviceNamespace: shop
            servicePort: 80
      visibility: ClusterLocal
    - hosts:
      - split.shop.example.com
      http:
        paths:
        - appendHeaders:
            Knative-Serving-Default-Route: 'true'
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: split-v1
            percent: 80
            serviceName: split-v1
            serviceNamespace: shop
            servicePort: 80
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: split-v2
            percent: 20
            serviceName: split-v2
            serviceNamespace: shop
            servicePort: 80
      visibility: ExternalIP
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:35Z'
      status: 'True'
      type: LoadBalancerReady
    - lastTransitionTime: '2026-11-30T03:58:02Z'
      status: 'True'
      type: NetworkConfigured
    - lastTransitionTime: '2026-11-30T03:58:35Z'
      status: 'True'
      type: Ready
    observedGeneration: 2
    privateLoadBalancer:
      ingress:
      - domainInternal: knative-local-gateway.istio-system.svc.cluster.local
    publicLoadBalancer:
      ingress:
      - domainInternal: istio-ingressgateway.istio-system.svc.cluster.local
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: Ingress
  metadata:
    annotations:
      networking.internal.knative.dev/rollout: '{"configurations":[{"configurationName":"tag-local","percent":100,"revisions":[{"revisionName":"tag-local-00002","percent":100}],"stepParams":{}}]}'
      networking.internal.knative.dev/tag-to-host: '{"hidden":["hidden-tag-local.shop.svc.cluster.local"]}'
      networking.knative.dev/ingress.class: istio.ingress.networking.knative.dev
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:23Z'
    finalizers:
    - ingresses.networking.internal.knative.dev
    generation: 4
    labels:
      serving.knative.dev/route: tag-local
      serving.knative.dev/routeNamespace: shop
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
    resourceVersion: '4165'
    uid: bfa1c48b-e3b1-420e-97ed-d13673c5565d
  spec:
    httpOption: Enabled
    rules:
    - hosts:
      - tag-local.shop
      - tag-local.shop.svc
      - tag-local.shop.svc.cluster.local
      http:
        paths:
        - headers:
            Knative-Serving-Tag:
              exact: hidden
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: tag-local-00001
            percent: 100
            serviceName: tag-local-00001
            serviceNamespace: shop
            servicePort: 80
        - appendHeaders:
            Knative-Serving-Default-Route: 'true'
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: tag-local-00002
            percent: 100
            serviceName: tag-local-00002
            serviceNamespace: shop
            servicePort: 80
      visibility: ClusterLocal
    - hosts:
      - tag-local.shop.example.com
      http:
        paths:
        - headers:
            Knative-Serving-Tag:
              exact: hidden
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: tag-local-00001
            percent: 100
            serviceName: tag-local-00001
            serviceNamespace: shop
            servicePort: 80
        - appendHeaders:
            Knative-Serving-Default-Route: 'true'
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: tag-local-00002
            percent: 100
            serviceName: tag-local-00002
            serviceNamespace: shop
            servicePort: 80
      visibility: ExternalIP
    - hosts:
      - hidden-tag-local.shop
      - hidden-tag-local.shop.svc
      - hidden-tag-local.shop.svc.cluster.local
      http:
        paths:
        - appendHeaders:
            Knative-Serving-Tag: hidden
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: tag-local-00001
            percent: 100
            serviceName: tag-local-00001
            serviceNamespace: shop
            servicePort: 80
      visibility: ClusterLocal
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:47Z'
      status: 'True'
      type: LoadBalancerReady
    - lastTransitionTime: '2026-11-30T03:58:24Z'
      status: 'True'
      type: NetworkConfigured
    - lastTransitionTime: '2026-11-30T03:58:47Z'
      status: 'True'
      type: Ready
    observedGeneration: 4
    privateLoadBalancer:
      ingress:
      - domainInternal: knative-local-gateway.istio-system.svc.cluster.local
    publicLoadBalancer:
      ingress:
      - domainInternal: istio-ingressgateway.istio-system.svc.cluster.local
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: Ingress
  metadata:
    annotations:
      networking.internal.knative.dev/rollout: '{"configurations":[{"configurationName":"warm","percent":100,"revisions":[{"revisionName":"warm-00001","percent":100}],"stepParams":{}}]}'
      networking.knative.dev/ingress.class: istio.ingress.networking.knative.dev
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:12Z'
    finalizers:
    - ingresses.networking.internal.knative.dev
    generation: 1
    labels:
      serving.knative.dev/route: warm
      serving.knative.dev/routeNamespace: shop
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
    resourceVersion: '1838'
    uid: cf01a552-90e5-4336-83c4-b642ffb5e71b
  spec:
    httpOption: Enabled
    rules:
    - hosts:
      - warm.shop
      - warm.shop.svc
      - warm.shop.svc.cluster.local
      http:
        paths:
        - appendHeaders:
            Knative-Serving-Default-Route: 'true'
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: warm-00001
            percent: 100
            serviceName: warm-00001
            serviceNamespace: shop
            servicePort: 80
      visibility: ClusterLocal
    - hosts:
      - warm.shop.example.com
      http:
        paths:
        - appendHeaders:
            Knative-Serving-Default-Route: 'true'
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: warm-00001
            percent: 100
            serviceName: warm-00001
            serviceNamespace: shop
            servicePort: 80
      visibility: ExternalIP
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:13Z'
      status: 'True'
      type: LoadBalancerReady
    - lastTransitionTime: '2026-11-30T03:58:12Z'
      status: 'True'
      type: NetworkConfigured
    - lastTransitionTime: '2026-11-30T03:58:13Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
    privateLoadBalancer:
      ingress:
      - domainInternal: knative-local-gateway.istio-system.svc.cluster.local
    publicLoadBalancer:
      ingress:
      - domainInternal: istio-ingressgateway.istio-system.svc.cluster.local
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: Ingress
  metadata:
    annotations:
      networking.internal.knative.dev/rollout: '{"configurations":[{"configurationName":"web-a","percent":60,"revisions":[{"revisionName":"web-a-00001","percent":60}],"stepParams":{}},{"configurationName":"web-b","percent":40,"revisions":[{"revisionName":"web-b-00001","percent":40}],"stepParams":{}},{"configurationName":"web-a","tag":"a","percent":100,"revisions":[{"revisionName":"web-a-00001","percent":100}],"stepParams":{}},{"configurationName":"web-b","tag":"b","percent":100,"revisions":[{"revisionName":"web-b-00001","percent":100}],"stepParams":{}}]}'
      networking.internal.knative.dev/tag-to-host: '{"a":["a-web.shop.svc.cluster.local","a-web.shop.prod.example.net"],"b":["b-web.shop.svc.cluster.local","b-web.shop.prod.example.net"]}'
      networking.knative.dev/ingress.class: istio.ingress.networking.knative.dev
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:35Z'
    finalizers:
    - ingresses.networking.internal.knative.dev
    generation: 1
    labels:
      app: prod
      serving.knative.dev/route: web
      serving.knative.dev/routeNamespace: shop
    name: web
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Route
      name: web
      uid: 5a66d137-7591-4c6b-b75c-d8f72eaaec3c
    resourceVersion: '3793'
    uid: 1ff61ee3-49e2-4c71-a1e4-205bc0686ac0
  spec:
    httpOption: Enabled
    rules:
    - hosts:
      - web.shop
      - web.shop.svc
      - web.shop.svc.cluster.local
      http:
        paths:
        - headers:
            Knative-Serving-Tag:
              exact: a
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: web-a-00001
            percent: 100
            serviceName: web-a-00001
            serviceNamespace: shop
            servicePort: 80
        - headers:
            Knative-Serving-Tag:
              exact: b
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: web-b-00001
            percent: 100
            serviceName: web-b-00001
            serviceNamespace: shop
            servicePort: 80
        - appendHeaders:
            Knative-Serving-Default-Route: 'true'
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: web-a-00001
            percent: 60
            serviceName: web-a-00001
            serviceNamespace: shop
            servicePort: 80
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: web-b-00001
            percent: 40
            serviceName: web-b-00001
            serviceNamespace: shop
            servicePort: 80
      visibility: ClusterLocal
    - hosts:
      - web.shop.prod.example.net
      http:
        paths:
        - headers:
            Knative-Serving-Tag:
              exact: a
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: web-a-00001
            percent: 100
            serviceName: web-a-00001
            serviceNamespace: shop
            servicePort: 80
        - headers:
            Knative-Serving-Tag:
              exact: b
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: web-b-00001
            percent: 100
            serviceName: web-b-00001
            serviceNamespace: shop
            servicePort: 80
        - appendHeaders:
            Knative-Serving-Default-Route: 'true'
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: web-a-00001
            percent: 60
            serviceName: web-a-00001
            serviceNamespace: shop
            servicePort: 80
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: web-b-00001
            percent: 40
            serviceName: web-b-00001
            serviceNamespace: shop
            servicePort: 80
      visibility: ExternalIP
    - hosts:
      - a-web.shop
      - a-web.shop.svc
      - a-web.shop.svc.cluster.local
      http:
        paths:
        - appendHeaders:
            Knative-Serving-Tag: a
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: web-a-00001
            percent: 100
            serviceName: web-a-00001
            serviceNamespace: shop
            servicePort: 80
      visibility: ClusterLocal
    - hosts:
      - a-web.shop.prod.example.net
      http:
        paths:
        - appendHeaders:
            Knative-Serving-Tag: a
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: web-a-00001
            percent: 100
            serviceName: web-a-00001
            serviceNamespace: shop
            servicePort: 80
      visibility: ExternalIP
    - hosts:
      - b-web.shop
      - b-web.shop.svc
      - b-web.shop.svc.cluster.local
      http:
        paths:
        - appendHeaders:
            Knative-Serving-Tag: b
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: web-b-00001
            percent: 100
            serviceName: web-b-00001
            serviceNamespace: shop
            servicePort: 80
      visibility: ClusterLocal
    - hosts:
      - b-web.shop.prod.example.net
      http:
        paths:
        - appendHeaders:
            Knative-Serving-Tag: b
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: web-b-00001
            percent: 100
            serviceName: web-b-00001
            serviceNamespace: shop
            servicePort: 80
      visibility: ExternalIP
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:37Z'
      status: 'True'
      type: LoadBalancerReady
    - lastTransitionTime: '2026-11-30T03:58:35Z'
      status: 'True'
      type: NetworkConfigured
    - lastTransitionTime: '2026-11-30T03:58:37Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
    privateLoadBalancer:
      ingress:
      - domainInternal: knative-local-gateway.istio-system.svc.cluster.local
    publicLoadBalancer:
      ingress:
      - domainInternal: istio-ingressgateway.istio-system.svc.cluster.local
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: Ingress
  metadata:
    annotations:
      networking.internal.knative.dev/rollout: '{}'
      networking.knative.dev/ingress.class: istio.ingress.networking.knative.dev
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:36Z'
    finalizers:
    - ingresses.networking.internal.knative.dev
    generation: 1
    labels:
      networking.knative.dev/visibility: cluster-local
      serving.knative.dev/route: web-local
      serving.knative.dev/routeNamespace: shop
    name: web-local
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Route
      name: web-local
      uid: 0747c6b8-e641-4428-9eb4-8bf6ca318d94
    resourceVersion: '3661'
    uid: b4fbe899-e590-4338-b2ed-f58545fc1fed
  spec:
    httpOption: Enabled
    rules:
    - hosts:
      - web-local.shop
      - web-local.shop.svc
      - web-local.shop.svc.cluster.local
      http:
        paths:
        - appendHeaders:
            Knative-Serving-Default-Route: 'true'
          splits:
          - appendHeaders:
              Knative-Serving-Namespace: shop
              Knative-Serving-Revision: web-a-00001
            percent: 100
            serviceName: web-a-00001
            serviceNamespace: shop
            servicePort: 80
      visibility: ClusterLocal
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:36Z'
      status: 'True'
      type: LoadBalancerReady
    - lastTransitionTime: '2026-11-30T03:58:36Z'
      status: 'True'
      type: NetworkConfigured
    - lastTransitionTime: '2026-11-30T03:58:36Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
    privateLoadBalancer:
      ingress:
      - domainInternal: knative-local-gateway.istio-system.svc.cluster.local
    publicLoadBalancer:
      ingress:
      - domainInternal: istio-ingressgateway.istio-system.svc.cluster.local
