- name: initial-scale-not-reached
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/kpa.go, computeActiveCondition'
  shows: until initialised, the initial scale is the number needed
  kind: pa-active
  config:
    config-autoscaler: {max-scale-up-rate: '12.0', container-concurrency-target-percentage: '0.5', container-concurrency-target-default: '10',
      stable-window: 5m0s, scale-to-zero-grace-period: 1m0s, min-scale: '0', target-burst-capacity: '200'}
    pa:
      annotations: {autoscaling.knative.dev/initial-scale: '5'}
      reachability: Reachable
      active: Unknown
      scale_target_initialized: false
      service_name: rev
  series:
  - {want: 5, ready: 4}
  expect:
  - {active: Unknown, reason: Queued, message: Requests to the target are being buffered as resources are provisioned.,
    scale_target_initialized: false}
- name: initial-scale-reached-without-service
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/kpa.go, computeActiveCondition'
  shows: without a service name it is active but not initialised
  kind: pa-active
  config:
    config-autoscaler: {max-scale-up-rate: '12.0', container-concurrency-target-percentage: '0.5', container-concurrency-target-default: '10',
      stable-window: 5m0s, scale-to-zero-grace-period: 1m0s, min-scale: '0', target-burst-capacity: '200'}
    pa:
      annotations: {autoscaling.knative.dev/initial-scale: '5'}
      reachability: Reachable
      active: Unknown
      scale_target_initialized: false
      service_name: ''
  series:
  - {want: 5, ready: 5}
  expect:
  - {active: 'True', scale_target_initialized: false}
- name: initial-scale-reached
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/kpa.go, computeActiveCondition'
  shows: reaching it marks the scale target as initialised
  kind: pa-active
  config:
    config-autoscaler: {max-scale-up-rate: '12.0', container-concurrency-target-percentage: '0.5', container-concurrency-target-default: '10',
      stable-window: 5m0s, scale-to-zero-grace-period: 1m0s, min-scale: '0', target-burst-capacity: '200'}
    pa:
      annotations: {autoscaling.knative.dev/initial-scale: '5'}
      reachability: Reachable
      active: Unknown
      scale_target_initialized: false
      service_name: rev
  series:
  - {want: 5, ready: 5}
  expect:
  - {active: 'True', scale_target_initialized: true}
- name: min-scale-unreachable
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/kpa.go, computeActiveCondition'
  shows: an unreachable revision needs only one
  kind: pa-active
  config:
    config-autoscaler: {max-scale-up-rate: '12.0', container-concurrency-target-percentage: '0.5', container-concurrency-target-default: '10',
      stable-window: 5m0s, scale-to-zero-grace-period: 1m0s, min-scale: '0', target-burst-capacity: '200'}
    pa:
      annotations: {autoscaling.knative.dev/min-scale: '2'}
      reachability: Unreachable
      active: Unknown
      scale_target_initialized: true
      service_name: rev
  series:
  - {want: 2, ready: 1}
  expect:
  - {active: 'True', scale_target_initialized: true}
- name: unknown-enough-from-false
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/kpa.go, computeActiveCondition'
  shows: 'unknown wish, enough ready: an inactive one is left inactive'
  kind: pa-active
  config:
    config-autoscaler: {max-scale-up-rate: '12.0', container-concurrency-target-percentage: '0.5', container-concurrency-target-default: '10',
      stable-window: 5m0s, scale-to-zero-grace-period: 1m0s, min-scale: '0', target-burst-capacity: '200'}
    pa:
      annotations: {}
      reachability: Reachable
      active: 'False'
      scale_target_initialized: true
      service_name: rev
  series:
  - {want: -1, ready: 1}
  expect:
  - {active: 'False', scale_target_initialized: true}
- name: unknown-enough-from-unknown
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/kpa.go, computeActiveCondition'
  shows: 'unknown wish, enough ready: active'
  kind: pa-active
  config:
    config-autoscaler: {max-scale-up-rate: '12.0', container-concurrency-target-percentage: '0.5', container-concurrency-target-default: '10',
      stable-window: 5m0s, scale-to-zero-grace-period: 1m0s, min-scale: '0', target-burst-capacity: '200'}
    pa:
      annotations: {}
      reachability: Reachable
      active: Unknown
      scale_target_initialized: true
      service_name: rev
  series:
  - {want: -1, ready: 1}
  expect:
  - {active: 'True', scale_target_initialized: true}
- name: unknown-too-few-from-false
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/kpa.go, computeActiveCondition'
  shows: 'unknown wish, too few ready: stays inactive'
  kind: pa-active
  config:
    config-autoscaler: {max-scale-up-rate: '12.0', container-concurrency-target-percentage: '0.5', container-concurrency-target-default: '10',
      stable-window: 5m0s, scale-to-zero-grace-period: 1m0s, min-scale: '0', target-burst-capacity: '200'}
    pa:
      annotations: {}
      reachability: Reachable
      active: 'False'
      scale_target_initialized: true
      service_name: rev
  series:
  - {want: -1, ready: 0}
  expect:
  - {active: 'False', reason: NoTraffic, message: The target is not receiving traffic., scale_target_initialized: true}
- name: want-0-from-true
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/kpa.go, computeActiveCondition'
  shows: a wish of zero makes it inactive
  kind: pa-active
  config:
    config-autoscaler: {max-scale-up-rate: '12.0', container-concurrency-target-percentage: '0.5', container-concurrency-target-default: '10',
      stable-window: 5m0s, scale-to-zero-grace-period: 1m0s, min-scale: '0', target-burst-capacity: '200'}
    pa:
      annotations: {}
      reachability: Reachable
      active: 'True'
      scale_target_initialized: true
      service_name: rev
  series:
  - {want: 0, ready: 1}
  expect:
  - {active: 'False', reason: NoTraffic, message: The target is not receiving traffic., scale_target_initialized: true}
- name: want-positive-enough-from-false
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/kpa.go, computeActiveCondition'
  shows: 'wanted and enough ready: active'
  kind: pa-active
  config:
    config-autoscaler: {max-scale-up-rate: '12.0', container-concurrency-target-percentage: '0.5', container-concurrency-target-default: '10',
      stable-window: 5m0s, scale-to-zero-grace-period: 1m0s, min-scale: '0', target-burst-capacity: '200'}
    pa:
      annotations: {}
      reachability: Reachable
      active: 'False'
      scale_target_initialized: true
      service_name: rev
  series:
  - {want: 2, ready: 1}
  expect:
  - {active: 'True', scale_target_initialized: true}
- name: want-positive-enough-from-true
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/kpa.go, computeActiveCondition'
  shows: 'wanted and enough ready: active'
  kind: pa-active
  config:
    config-autoscaler: {max-scale-up-rate: '12.0', container-concurrency-target-percentage: '0.5', container-concurrency-target-default: '10',
      stable-window: 5m0s, scale-to-zero-grace-period: 1m0s, min-scale: '0', target-burst-capacity: '200'}
    pa:
      annotations: {}
      reachability: Reachable
      active: 'True'
      scale_target_initialized: true
      service_name: rev
  series:
  - {want: 2, ready: 1}
  expect:
  - {active: 'True', scale_target_initialized: true}
- name: want-positive-enough-from-unknown
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/kpa.go, computeActiveCondition'
  shows: 'wanted and enough ready: active'
  kind: pa-active
  config:
    config-autoscaler: {max-scale-up-rate: '12.0', container-concurrency-target-percentage: '0.5', container-concurrency-target-default: '10',
      stable-window: 5m0s, scale-to-zero-grace-period: 1m0s, min-scale: '0', target-burst-capacity: '200'}
    pa:
      annotations: {}
      reachability: Reachable
      active: Unknown
      scale_target_initialized: true
      service_name: rev
  series:
  - {want: 2, ready: 1}
  expect:
  - {active: 'True', scale_target_initialized: true}
- name: want-positive-too-few-from-false
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/kpa.go, computeActiveCondition'
  shows: 'wanted but too few ready: activating'
  kind: pa-active
  config:
    config-autoscaler: {max-scale-up-rate: '12.0', container-concurrency-target-percentage: '0.5', container-concurrency-target-default: '10',
      stable-window: 5m0s, scale-to-zero-grace-period: 1m0s, min-scale: '0', target-burst-capacity: '200'}
    pa:
      annotations: {}
      reachability: Reachable
      active: 'False'
      scale_target_initialized: true
      service_name: rev
  series:
  - {want: 2, ready: 0}
  expect:
  - {active: Unknown, reason: Queued, message: Requests to the target are being buffered as resources are provisioned.,
    scale_target_initialized: true}
- name: want-positive-too-few-from-true
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/kpa.go, computeActiveCondition'
  shows: 'wanted but too few ready: activating'
  kind: pa-active
  config:
    config-autoscaler: {max-scale-up-rate: '12.0', container-concurrency-target-percentage: '0.5', container-concurrency-target-default: '10',
      stable-window: 5m0s, scale-to-zero-grace-period: 1m0s, min-scale: '0', target-burst-capacity: '200'}
    pa:
      annotations: {}
      reachability: Reachable
      active: 'True'
      scale_target_initialized: true
      service_name: rev
  series:
  - {want: 2, ready: 0}
  expect:
  - {active: Unknown, reason: Queued, message: Requests to the target are being buffered as resources are provisioned.,
    scale_target_initialized: true}
- name: want-positive-too-few-from-unknown
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/kpa.go, computeActiveCondition'
  shows: 'wanted but too few ready: activating'
  kind: pa-active
  config:
    config-autoscaler: {max-scale-up-rate: '12.0', container-concurrency-target-percentage: '0.5', container-concurrency-target-default: '10',
      stable-window: 5m0s, scale-to-zero-grace-period: 1m0s, min-scale: '0', target-burst-capacity: '200'}
    pa:
      annotations: {}
      reachability: Reachable
      active: Unknown
      scale_target_initialized: true
      service_name: rev
  series:
  - {want: 2, ready: 0}
  expect:
  - {active: Unknown, reason: Queued, message: Requests to the target are being buffered as resources are provisioned.,
    scale_target_initialized: true}
