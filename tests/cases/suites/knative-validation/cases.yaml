- name: split-of-100
  source: written for ingressctl
  shows: A Route may split its traffic between Revisions.
  input: |
    apiVersion: serving.knative.dev/v1
    kind: Route
    metadata: {name: cart, namespace: shop, uid: u1}
    spec:
      traffic:
      - {revisionName: cart-1, percent: 70}
      - {revisionName: cart-2, percent: 30}
- name: split-below-100
  source: written for ingressctl
  shows: The percentages must add up to 100.
  input: |
    apiVersion: serving.knative.dev/v1
    kind: Route
    metadata: {name: cart, namespace: shop, uid: u1}
    spec:
      traffic:
      - {revisionName: cart-1, percent: 70}
      - {revisionName: cart-2, percent: 20}
  error:
    match: 'Traffic targets sum to 90, want 100: spec.traffic'
- name: tag-used-twice
  source: written for ingressctl
  shows: A tag names one target.
  input: |
    apiVersion: serving.knative.dev/v1
    kind: Route
    metadata: {name: cart, namespace: shop, uid: u1}
    spec:
      traffic:
      - {revisionName: cart-1, percent: 50, tag: beta}
      - {revisionName: cart-2, percent: 50, tag: beta}
  error:
    match: 'Multiple definitions for "beta": spec.traffic[1].tag'
- name: target-with-two-names
  source: written for ingressctl
  shows: A target names a Revision or a Configuration, not both.
  input: |
    apiVersion: serving.knative.dev/v1
    kind: Route
    metadata: {name: cart, namespace: shop, uid: u1}
    spec:
      traffic:
      - {revisionName: cart-1, percent: 100, configurationName: cart}
  error:
    match: 'expected exactly one, got both: spec.traffic[0].revisionName'
- name: container-without-image
  source: written for ingressctl
  shows: A container needs an image.
  input: |
    apiVersion: cases/v1
    kind: RevisionSpec
    metadata: {name: case}
    spec:
      containers:
      - {name: app}
  error:
    match: 'missing field(s): containers[0].image'
- name: concurrency-above-limit
  source: written for ingressctl
  shows: config-defaults limits containerConcurrency.
  input: |
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: config-defaults, namespace: knative-testing}
    data: {container-concurrency-max-limit: '40'}
    ---
    apiVersion: cases/v1
    kind: RevisionSpec
    metadata: {name: case}
    spec:
      containerConcurrency: 41
      containers:
      - {image: cart}
  error:
    match: 'expected 0 <= 41 <= 40: containerConcurrency'
- name: latest-revision-default
  source: written for ingressctl
  shows: Only a target that names a Configuration follows the latest Revision.
  input: |
    apiVersion: serving.knative.dev/v1
    kind: Route
    metadata: {name: cart, namespace: shop, uid: u1}
    spec:
      traffic:
      - {revisionName: cart-1, percent: 60}
      - {configurationName: cart, percent: 40}
  expected: |
    apiVersion: serving.knative.dev/v1
    kind: Route
    metadata: {name: cart, namespace: shop, uid: u1}
    spec:
      traffic:
      - {revisionName: cart-1, percent: 60, latestRevision: false}
      - {configurationName: cart, percent: 40, latestRevision: true}
