- name: derived-inactive-probe-ok-proxied-exactly-grace
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/scaler.go, handleScaleToZero'
  shows: proxied for exactly the grace period counts
  kind: scale-to-zero
  config:
    config-autoscaler: {max-scale-up-rate: '12.0', container-concurrency-target-percentage: '0.5', container-concurrency-target-default: '10',
      stable-window: 5m0s, scale-to-zero-grace-period: 1m0s, min-scale: '0', target-burst-capacity: '200'}
    config-deployment: {progress-deadline: 2m1s}
    pa:
      annotations: {}
      reachability: ''
      active: {status: 'False', for_s: 10}
      scale_target_initialized: false
    sks: {mode: Proxy, proxied_for_s: 60}
    deployment_replicas: 1
    activator_probe: ok
  series:
  - {desired: 0}
  expect:
  - {want: 0, patch: 0, requeues: 0, async_probes: 0}
- name: derived-malformed-min-scale-ignored
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/scaler.go, scale'
  shows: a min-scale that cannot be parsed counts as the cluster default
  kind: scale-to-zero
  config:
    config-autoscaler: {max-scale-up-rate: '12.0', container-concurrency-target-percentage: '0.5', container-concurrency-target-default: '10',
      stable-window: 5m0s, scale-to-zero-grace-period: 1m0s, min-scale: '0', target-burst-capacity: '200'}
    config-deployment: {progress-deadline: 2m1s}
    pa:
      annotations: {autoscaling.knative.dev/min-scale: two}
      reachability: ''
      active: {status: 'True', for_s: 299}
      scale_target_initialized: false
    sks: {mode: Serve}
    deployment_replicas: 10
    activator_probe: ok
  series:
  - {desired: 0}
  expect:
  - {want: 1, patch: 1, requeues: 1, requeue_after_s: 1, async_probes: 0}
- name: derived-max-annotation-below-cluster-min
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/scaler.go, applyBounds'
  shows: a max-scale below the cluster's min-scale is exceeded
  kind: scale-to-zero
  config:
    config-autoscaler: {max-scale-up-rate: '12.0', container-concurrency-target-percentage: '0.5', container-concurrency-target-default: '10',
      stable-window: 5m0s, scale-to-zero-grace-period: 1m0s, min-scale: '5', target-burst-capacity: '200'}
    config-deployment: {progress-deadline: 2m1s}
    pa:
      annotations: {autoscaling.knative.dev/max-scale: '2'}
      reachability: ''
      active: {status: Unknown, for_s: 0}
      scale_target_initialized: false
    sks: {mode: Serve}
    deployment_replicas: 1
    activator_probe: ok
  series:
  - {desired: 1}
  expect:
  - {want: 5, patch: 5, requeues: 0, async_probes: 0}
- name: derived-min-annotation-above-cluster-max-high
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/scaler.go, applyBounds'
  shows: the same revision with more load gets the maximum, so it shrinks as load grows
  kind: scale-to-zero
  notes: 'a bug worth not copying: the result is not monotonic in the load'
  config:
    config-autoscaler: {max-scale-up-rate: '12.0', container-concurrency-target-percentage: '0.5', container-concurrency-target-default: '10',
      stable-window: 5m0s, scale-to-zero-grace-period: 1m0s, min-scale: '0', target-burst-capacity: '200', max-scale: '3'}
    config-deployment: {progress-deadline: 2m1s}
    pa:
      annotations: {autoscaling.knative.dev/min-scale: '10'}
      reachability: ''
      active: {status: Unknown, for_s: 0}
      scale_target_initialized: false
    sks: {mode: Serve}
    deployment_replicas: 10
    activator_probe: ok
  series:
  - {desired: 12}
  expect:
  - {want: 3, patch: 3, requeues: 0, async_probes: 0}
- name: derived-min-annotation-above-cluster-max-low
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/scaler.go, applyBounds'
  shows: 'a min-scale above the cluster''s max-scale is not refused: below it the minimum wins'
  kind: scale-to-zero
  config:
    config-autoscaler: {max-scale-up-rate: '12.0', container-concurrency-target-percentage: '0.5', container-concurrency-target-default: '10',
      stable-window: 5m0s, scale-to-zero-grace-period: 1m0s, min-scale: '0', target-burst-capacity: '200', max-scale: '3'}
    config-deployment: {progress-deadline: 2m1s}
    pa:
      annotations: {autoscaling.knative.dev/min-scale: '10'}
      reachability: ''
      active: {status: Unknown, for_s: 0}
      scale_target_initialized: false
    sks: {mode: Serve}
    deployment_replicas: 1
    activator_probe: ok
  series:
  - {desired: 5}
  expect:
  - {want: 10, patch: 10, requeues: 0, async_probes: 0}
- name: derived-retention-longer-than-grace-wins
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/scaler.go, handleScaleToZero'
  shows: the fast path does not shorten retention
  kind: scale-to-zero
  config:
    config-autoscaler: {max-scale-up-rate: '12.0', container-concurrency-target-percentage: '0.5', container-concurrency-target-default: '10',
      stable-window: 5m0s, scale-to-zero-grace-period: 1m0s, min-scale: '0', target-burst-capacity: '200'}
    config-deployment: {progress-deadline: 2m1s}
    pa:
      annotations: {autoscaling.knative.dev/scale-to-zero-pod-retention-period: 90s}
      reachability: ''
      active: {status: 'False', for_s: 10}
      scale_target_initialized: false
    sks: {mode: Proxy, proxied_for_s: 600}
    deployment_replicas: 1
    activator_probe: ok
  series:
  - {desired: 0}
  expect:
  - {want: 0, patch: null, requeues: 1, requeue_after_s: 80, async_probes: 0}
- name: derived-retention-over-fast-path
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/scaler.go, handleScaleToZero'
  shows: 'retention over and proxied long enough: zero although the longer of both has not passed'
  kind: scale-to-zero
  config:
    config-autoscaler: {max-scale-up-rate: '12.0', container-concurrency-target-percentage: '0.5', container-concurrency-target-default: '10',
      stable-window: 5m0s, scale-to-zero-grace-period: 1m0s, min-scale: '0', target-burst-capacity: '200'}
    config-deployment: {progress-deadline: 2m1s}
    pa:
      annotations: {autoscaling.knative.dev/scale-to-zero-pod-retention-period: 15s}
      reachability: ''
      active: {status: 'False', for_s: 20}
      scale_target_initialized: false
    sks: {mode: Proxy, proxied_for_s: 600}
    deployment_replicas: 1
    activator_probe: ok
  series:
  - {desired: 0}
  expect:
  - {want: 0, patch: 0, requeues: 0, async_probes: 0}
- name: derived-unknown-scale-while-activating-gets-minimum
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/scaler.go, scale'
  shows: while activating, an unknown scale is lifted to min-scale, so replicas appear before any metric
  kind: scale-to-zero
  config:
    config-autoscaler: {max-scale-up-rate: '12.0', container-concurrency-target-percentage: '0.5', container-concurrency-target-default: '10',
      stable-window: 5m0s, scale-to-zero-grace-period: 1m0s, min-scale: '0', target-burst-capacity: '200'}
    config-deployment: {progress-deadline: 2m1s}
    pa:
      annotations: {autoscaling.knative.dev/min-scale: '3'}
      reachability: ''
      active: {status: Unknown, for_s: 0}
      scale_target_initialized: false
    sks: {mode: Serve}
    deployment_replicas: 0
    activator_probe: ok
  series:
  - {desired: -1}
  expect:
  - {want: 3, patch: 3, requeues: 0, async_probes: 0}
