- name: domain-lookup-by-selector
  source: written for ingressctl
  shows: A domain whose selector matches wins over the default.
  input: |
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: config-domain, namespace: knative-testing}
    data:
      example.org: ''
      staff.example.org: |
        selector:
          audience: staff
    ---
    apiVersion: serving.knative.dev/v1
    kind: Route
    metadata:
      name: cart
      namespace: shop
      uid: u1
      labels: {audience: staff}
  expected: |
    apiVersion: cases/v1
    kind: DomainResult
    metadata: {name: case}
    spec: {domain: staff.example.org}
- name: domain-lookup-other-label
  source: written for ingressctl
  shows: Any other Route gets the default domain.
  input: |
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: config-domain, namespace: knative-testing}
    data:
      example.org: ''
      staff.example.org: |
        selector:
          audience: staff
    ---
    apiVersion: serving.knative.dev/v1
    kind: Route
    metadata:
      name: cart
      namespace: shop
      uid: u1
      labels: {audience: guests}
  expected: |
    apiVersion: cases/v1
    kind: DomainResult
    metadata: {name: case}
    spec: {domain: example.org}
- name: domain-name-from-template
  source: written for ingressctl
  shows: domain-template decides the host.
  input: |
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: config-domain, namespace: knative-testing}
    data: {example.org: ''}
    ---
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: config-network, namespace: knative-testing}
    data: {domain-template: '{{.Namespace}}-{{.Name}}.{{.Domain}}'}
    ---
    apiVersion: cases/v1
    kind: DomainQuery
    metadata: {name: case}
    spec: {name: cart}
    ---
    apiVersion: serving.knative.dev/v1
    kind: Route
    metadata: {name: cart, namespace: shop, uid: u1}
  expected: |
    apiVersion: cases/v1
    kind: DomainResult
    metadata: {name: case}
    spec: {host: shop-cart.example.org}
- name: all-domains-with-tag-template
  source: written for ingressctl
  shows: tag-template decides the host of a tag.
  input: |
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: config-domain, namespace: knative-testing}
    data: {example.org: ''}
    ---
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: config-network, namespace: knative-testing}
    data: {tag-template: '{{.Name}}-{{.Tag}}'}
    ---
    apiVersion: cases/v1
    kind: DomainQuery
    metadata: {name: case}
    spec:
      tags: ['', beta]
    ---
    apiVersion: serving.knative.dev/v1
    kind: Route
    metadata: {name: cart, namespace: shop, uid: u1}
  expected: |
    apiVersion: cases/v1
    kind: DomainResult
    metadata: {name: case}
    spec:
      hostToTag: {cart.shop.example.org: '', cart-beta.shop.example.org: beta}
- name: expanded-hosts-of-a-service
  source: written for ingressctl
  shows: A cluster-local host also has its two short forms.
  input: |
    apiVersion: cases/v1
    kind: HostExpansion
    metadata: {name: case}
    spec:
      hosts: [cart.shop.svc.cluster.local]
  expected: |
    apiVersion: cases/v1
    kind: HostExpansionResult
    metadata: {name: case}
    spec:
      hosts: [cart.shop, cart.shop.svc, cart.shop.svc.cluster.local]
- name: visibility-label-covers-tags
  source: written for ingressctl
  shows: The label makes the Route and its tags cluster-local.
  input: |
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: config-domain, namespace: knative-testing}
    data: {example.org: ''}
    ---
    apiVersion: serving.knative.dev/v1
    kind: Route
    metadata:
      name: cart
      namespace: shop
      uid: u1
      labels: {networking.knative.dev/visibility: cluster-local}
    spec:
      traffic:
      - {revisionName: cart-1, percent: 100, tag: beta}
  expected: |
    apiVersion: cases/v1
    kind: VisibilityTable
    metadata: {name: case}
    spec: {? '' : ClusterLocal, beta: ClusterLocal}
- name: network-config-unclosed-template
  source: written for ingressctl
  shows: A template that does not parse is an error.
  input: |
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: config-network, namespace: knative-testing}
    data: {domain-template: '{{.Name'}
  error:
    match: domain-template
