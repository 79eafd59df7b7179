- name: derived-fractional-custom-target
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/hpa/resources/hpa.go, MakeHPA'
  shows: a custom target below one becomes 0, which Kubernetes refuses
  kind: hpa-spec
  notes: a bug worth not copying
  config:
    config-autoscaler: {}
    pa:
      namespace: test-namespace
      name: test-name
      annotations: {autoscaling.knative.dev/class: hpa.autoscaling.knative.dev, autoscaling.knative.dev/target: '0.5',
        autoscaling.knative.dev/metric: customMetric}
      reachability: ''
      scaleTargetRef: {apiVersion: apps, kind: Deployment, name: some-name}
  series: []
  expect:
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata:
      namespace: test-namespace
      name: test-name
      annotations: {autoscaling.knative.dev/class: hpa.autoscaling.knative.dev, autoscaling.knative.dev/target: '0.5',
        autoscaling.knative.dev/metric: customMetric}
    spec:
      scaleTargetRef: {apiVersion: apps, kind: Deployment, name: some-name}
      maxReplicas: 2147483647
      metrics:
      - type: Pods
        pods:
          metric: {name: customMetric}
          target: {type: AverageValue, averageValue: '0'}
- name: derived-fractional-memory-target
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/hpa/resources/hpa.go, MakeHPA'
  shows: a fractional memory target loses its fraction
  kind: hpa-spec
  config:
    config-autoscaler: {}
    pa:
      namespace: test-namespace
      name: test-name
      annotations: {autoscaling.knative.dev/class: hpa.autoscaling.knative.dev, autoscaling.knative.dev/target: '1.9',
        autoscaling.knative.dev/metric: memory}
      reachability: ''
      scaleTargetRef: {apiVersion: apps, kind: Deployment, name: some-name}
  series: []
  expect:
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata:
      namespace: test-namespace
      name: test-name
      annotations: {autoscaling.knative.dev/class: hpa.autoscaling.knative.dev, autoscaling.knative.dev/target: '1.9',
        autoscaling.knative.dev/metric: memory}
    spec:
      scaleTargetRef: {apiVersion: apps, kind: Deployment, name: some-name}
      maxReplicas: 2147483647
      metrics:
      - type: Resource
        resource:
          name: memory
          target: {type: AverageValue, averageValue: 1Mi}
- name: derived-unreachable
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/hpa/resources/hpa.go, MakeHPA'
  shows: without a route min-scale is dropped
  kind: hpa-spec
  config:
    config-autoscaler: {}
    pa:
      namespace: test-namespace
      name: test-name
      annotations: {autoscaling.knative.dev/class: hpa.autoscaling.knative.dev, autoscaling.knative.dev/min-scale: '5'}
      reachability: Unreachable
      scaleTargetRef: {apiVersion: apps, kind: Deployment, name: some-name}
  series: []
  expect:
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata:
      namespace: test-namespace
      name: test-name
      annotations: {autoscaling.knative.dev/class: hpa.autoscaling.knative.dev, autoscaling.knative.dev/min-scale: '5'}
    spec:
      scaleTargetRef: {apiVersion: apps, kind: Deployment, name: some-name}
      maxReplicas: 2147483647
