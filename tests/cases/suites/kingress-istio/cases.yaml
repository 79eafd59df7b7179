- name: vs-public-split
  source: written for ingressctl
  shows: A public rule binds to the public gateway, behind a probe route.
  input: |
    apiVersion: cases/v1
    kind: GatewayNames
    metadata: {name: case}
    spec:
      ExternalIP: [edge/public]
      ClusterLocal: [edge/local]
    ---
    apiVersion: networking.internal.knative.dev/v1alpha1
    kind: Ingress
    metadata: {name: cart, namespace: shop, uid: u1}
    spec:
      rules:
      - hosts: [cart.shop.example.org]
        visibility: ExternalIP
        http:
          paths:
          - splits:
            - {serviceName: cart-1, serviceNamespace: shop, servicePort: 80, percent: 80}
            - {serviceName: cart-2, serviceNamespace: shop, servicePort: 80, percent: 20}
  expected: |
    apiVersion: networking.istio.io/v1beta1
    kind: VirtualService
    metadata:
      name: cart-ingress
      namespace: shop
      labels: {networking.internal.knative.dev/ingress: cart}
      ownerReferences:
      - {apiVersion: networking.internal.knative.dev/v1alpha1, kind: Ingress, name: cart, uid: u1, controller: true,
        blockOwnerDeletion: true}
    spec:
      hosts: [cart.shop.example.org]
      gateways: [edge/public]
      http:
      - match:
        - authority: {prefix: cart.shop.example.org}
          gateways: [edge/public]
          headers:
            K-Network-Hash: {exact: override}
        headers:
          request:
            set: {K-Network-Hash: 19c2c2a23fa07b8f68122c08e573b0b9fcd25140d40433ddf070245f69b70d91}
        retries: {}
        route:
        - destination:
            host: cart-1.shop.svc.cluster.local
            port: {number: 80}
          weight: 80
        - destination:
            host: cart-2.shop.svc.cluster.local
            port: {number: 80}
          weight: 20
      - match:
        - authority: {prefix: cart.shop.example.org}
          gateways: [edge/public]
        retries: {}
        route:
        - destination:
            host: cart-1.shop.svc.cluster.local
            port: {number: 80}
          weight: 80
        - destination:
            host: cart-2.shop.svc.cluster.local
            port: {number: 80}
          weight: 20
- name: vs-cluster-local-split
  source: written for ingressctl
  shows: A cluster-local rule binds to the local gateway and the mesh only.
  input: |
    apiVersion: cases/v1
    kind: GatewayNames
    metadata: {name: case}
    spec:
      ExternalIP: [edge/public]
      ClusterLocal: [edge/local]
    ---
    apiVersion: networking.internal.knative.dev/v1alpha1
    kind: Ingress
    metadata: {name: cart, namespace: shop, uid: u1}
    spec:
      rules:
      - hosts: [cart.shop, cart.shop.svc, cart.shop.svc.cluster.local]
        visibility: ClusterLocal
        http:
          paths:
          - splits:
            - {serviceName: cart-1, serviceNamespace: shop, servicePort: 80, percent: 80}
            - {serviceName: cart-2, serviceNamespace: shop, servicePort: 80, percent: 20}
  expected: |
    apiVersion: networking.istio.io/v1beta1
    kind: VirtualService
    metadata:
      name: cart-ingress
      namespace: shop
      labels: {networking.internal.knative.dev/ingress: cart}
      ownerReferences:
      - {apiVersion: networking.internal.knative.dev/v1alpha1, kind: Ingress, name: cart, uid: u1, controller: true,
        blockOwnerDeletion: true}
    spec:
      hosts: [cart.shop, cart.shop.svc, cart.shop.svc.cluster.local]
      gateways: [edge/local]
      http:
      - match:
        - authority: {prefix: cart.shop}
          gateways: [edge/local]
          headers:
            K-Network-Hash: {exact: override}
        headers:
          request:
            set: {K-Network-Hash: 2d02d2837b3bdd7f8c7ed17a3e0ef1fb0c1358bf03190ed394936eac11c14e0b}
        retries: {}
        route:
        - destination:
            host: cart-1.shop.svc.cluster.local
            port: {number: 80}
          weight: 80
        - destination:
            host: cart-2.shop.svc.cluster.local
            port: {number: 80}
          weight: 20
      - match:
        - authority: {prefix: cart.shop}
          gateways: [edge/local]
        retries: {}
        route:
        - destination:
            host: cart-1.shop.svc.cluster.local
            port: {number: 80}
          weight: 80
        - destination:
            host: cart-2.shop.svc.cluster.local
            port: {number: 80}
          weight: 20
    ---
    apiVersion: networking.istio.io/v1beta1
    kind: VirtualService
    metadata:
      name: cart-mesh
      namespace: shop
      labels: {networking.internal.knative.dev/ingress: cart}
      ownerReferences:
      - {apiVersion: networking.internal.knative.dev/v1alpha1, kind: Ingress, name: cart, uid: u1, controller: true,
        blockOwnerDeletion: true}
    spec:
      hosts: [cart.shop, cart.shop.svc, cart.shop.svc.cluster.local]
      gateways: [mesh]
      http:
      - match:
        - authority: {prefix: cart.shop}
          gateways: [mesh]
          headers:
            K-Network-Hash: {exact: override}
        headers:
          request:
            set: {K-Network-Hash: 2d02d2837b3bdd7f8c7ed17a3e0ef1fb0c1358bf03190ed394936eac11c14e0b}
        retries: {}
        route:
        - destination:
            host: cart-1.shop.svc.cluster.local
            port: {number: 80}
          weight: 80
        - destination:
            host: cart-2.shop.svc.cluster.local
            port: {number: 80}
          weight: 20
      - match:
        - authority: {prefix: cart.shop}
          gateways: [mesh]
        retries: {}
        route:
        - destination:
            host: cart-1.shop.svc.cluster.local
            port: {number: 80}
          weight: 80
        - destination:
            host: cart-2.shop.svc.cluster.local
            port: {number: 80}
          weight: 20
