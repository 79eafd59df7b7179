- name: rollout-starts-at-one-percent
  source: written for ingressctl
  shows: A new Revision starts with 1% of the traffic.
  input: |
    apiVersion: cases/v1
    kind: RolloutState
    metadata: {name: previous}
    spec:
      configurations:
      - configurationName: cart
        percent: 100
        revisions:
        - {revisionName: cart-1, percent: 100}
        stepParams: {}
    ---
    apiVersion: cases/v1
    kind: RolloutState
    metadata: {name: current}
    spec:
      configurations:
      - configurationName: cart
        percent: 100
        revisions:
        - {revisionName: cart-2, percent: 100}
        stepParams: {}
    ---
    apiVersion: cases/v1
    kind: Clock
    metadata: {name: case}
    spec: {nowNanoseconds: 1000}
  expected: |
    apiVersion: cases/v1
    kind: RolloutState
    metadata: {name: result}
    spec:
      configurations:
      - configurationName: cart
        percent: 100
        revisions:
        - {revisionName: cart-1, percent: 99}
        - {revisionName: cart-2, percent: 1}
        stepParams: {starttime: 1000}
- name: rollout-waits-for-the-step
  source: written for ingressctl
  shows: No traffic moves before the next step is due.
  input: |
    apiVersion: cases/v1
    kind: RolloutState
    metadata: {name: previous}
    spec:
      configurations:
      - configurationName: cart
        percent: 100
        revisions:
        - {revisionName: cart-1, percent: 70}
        - {revisionName: cart-2, percent: 30}
        stepParams: {starttime: 1000, stepDuration: 500, stepSize: 20, nextStepTime: 3000}
    ---
    apiVersion: cases/v1
    kind: RolloutState
    metadata: {name: current}
    spec:
      configurations:
      - configurationName: cart
        percent: 100
        revisions:
        - {revisionName: cart-2, percent: 100}
        stepParams: {}
    ---
    apiVersion: cases/v1
    kind: Clock
    metadata: {name: case}
    spec: {nowNanoseconds: 2900}
  expected: |
    apiVersion: cases/v1
    kind: RolloutState
    metadata: {name: result}
    spec:
      configurations:
      - configurationName: cart
        percent: 100
        revisions:
        - {revisionName: cart-1, percent: 70}
        - {revisionName: cart-2, percent: 30}
        stepParams: {starttime: 1000, stepDuration: 500, stepSize: 20, nextStepTime: 3000}
    ---
    apiVersion: cases/v1
    kind: NextStep
    metadata: {name: case}
    spec: {nanoseconds: 3000}
- name: rollout-takes-a-step
  source: written for ingressctl
  shows: A due step moves stepSize percent and schedules the next one.
  input: |
    apiVersion: cases/v1
    kind: RolloutState
    metadata: {name: previous}
    spec:
      configurations:
      - configurationName: cart
        percent: 100
        revisions:
        - {revisionName: cart-1, percent: 70}
        - {revisionName: cart-2, percent: 30}
        stepParams: {starttime: 1000, stepDuration: 500, stepSize: 20, nextStepTime: 3000}
    ---
    apiVersion: cases/v1
    kind: RolloutState
    metadata: {name: current}
    spec:
      configurations:
      - configurationName: cart
        percent: 100
        revisions:
        - {revisionName: cart-2, percent: 100}
        stepParams: {}
    ---
    apiVersion: cases/v1
    kind: Clock
    metadata: {name: case}
    spec: {nowNanoseconds: 3100}
  expected: |
    apiVersion: cases/v1
    kind: RolloutState
    metadata: {name: result}
    spec:
      configurations:
      - configurationName: cart
        percent: 100
        revisions:
        - {revisionName: cart-1, percent: 50}
        - {revisionName: cart-2, percent: 50}
        stepParams: {starttime: 1000, stepDuration: 500, stepSize: 20, nextStepTime: 3600}
    ---
    apiVersion: cases/v1
    kind: NextStep
    metadata: {name: case}
    spec: {nanoseconds: 3600}
- name: missing-revision
  source: written for ingressctl
  shows: A target that names no existing Revision fails the Route.
  input: |
    apiVersion: serving.knative.dev/v1
    kind: Route
    metadata: {name: cart, namespace: shop, uid: u1}
    spec:
      traffic:
      - {revisionName: cart-9, percent: 100}
  status:
    conditions:
    - reason: RevisionMissing
      message: Revision "cart-9" referenced in traffic not found.
  error:
    match: not found
    isFailure: true
- name: status-has-tag-url
  source: written for ingressctl
  shows: Only a tagged target has a URL in the status.
  input: |
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: config-domain, namespace: knative-testing}
    data: {example.org: ''}
    ---
    apiVersion: cases/v1
    kind: TrafficTable
    metadata: {name: case}
    spec:
      statusTargets:
      - {revisionName: cart-1, percent: 90, configurationName: cart, protocol: http1}
      - {revisionName: cart-2, percent: 10, configurationName: cart, protocol: http1, tag: beta}
    ---
    apiVersion: serving.knative.dev/v1
    kind: Route
    metadata: {name: cart, namespace: shop, uid: u1}
  expected: |
    apiVersion: cases/v1
    kind: StatusTraffic
    metadata: {name: case}
    spec:
      traffic:
      - {revisionName: cart-1, percent: 90, latestRevision: false}
      - {revisionName: cart-2, percent: 10, latestRevision: false, tag: beta, url: 'http://beta-cart.shop.example.org'}
