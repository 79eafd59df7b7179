- name: derived-activation-scale-holds-while-traffic
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/scaling/autoscaler.go, Scale'
  shows: activation scale works like a minimum for as long as there is any traffic
  kind: decision
  config:
    decider: {scaling_metric: concurrency, target_value: 10, total_value: 13.333333333333334, target_burst_capacity: 0,
      activator_capacity: 150, panic_threshold: 2, max_scale_up_rate: 10, max_scale_down_rate: 100, stable_window_s: 60,
      scale_down_delay_s: 0, activation_scale: 5, reachable: true}
    ready_at_creation: 1
  series:
  - {t: 0, ready: 10, stable: 1, panic: 0}
  - {t: 2, ready: 5, stable: 1, panic: 0}
  - {t: 4, ready: 5, stable: 0, panic: 0}
  expect:
    steps:
    - {valid: true, desired: 5, ebc: 0}
    - {valid: true, desired: 5, ebc: 0}
    - {valid: true, desired: 0, ebc: 0}
- name: derived-cc1-needs-many-pods-to-leave-activator
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/scaling/autoscaler.go, Scale'
  shows: with container concurrency 1 and the default burst capacity, 211 idle pods are needed before the activator
    may leave
  kind: decision
  config:
    decider: {scaling_metric: concurrency, target_value: 0.7, total_value: 1, target_burst_capacity: 211, activator_capacity: 100,
      panic_threshold: 2, max_scale_up_rate: 1000, max_scale_down_rate: 2, stable_window_s: 60, scale_down_delay_s: 0,
      activation_scale: 0, reachable: true}
    ready_at_creation: 1
  series:
  - {t: 0, ready: 210, stable: 0, panic: 0}
  - {t: 2, ready: 211, stable: 0, panic: 0}
  - {t: 4, ready: 211, stable: 0.7, panic: 0.7}
  expect:
    steps:
    - {valid: true, desired: 105, ebc: -1}
    - {valid: true, desired: 105, ebc: 0}
    - {valid: true, desired: 105, ebc: -1}
- name: derived-ebc-exactly-zero
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/scaling/autoscaler.go, Scale'
  shows: zero excess counts as enough capacity (the sign is what matters)
  kind: decision
  config:
    decider: {scaling_metric: concurrency, target_value: 70, total_value: 100, target_burst_capacity: 100, activator_capacity: 100,
      panic_threshold: 2, max_scale_up_rate: 1000, max_scale_down_rate: 2, stable_window_s: 60, scale_down_delay_s: 0,
      activation_scale: 0, reachable: true}
    ready_at_creation: 1
  series:
  - {t: 0, ready: 2, stable: 1, panic: 100}
  expect:
    steps:
    - {valid: true, desired: 1, ebc: 0, panic: false}
- name: derived-ebc-fraction-rounds-down
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/scaling/autoscaler.go, Scale'
  shows: half a request too little is a full -1, so the activator goes into the path
  kind: decision
  config:
    decider: {scaling_metric: concurrency, target_value: 70, total_value: 100, target_burst_capacity: 100, activator_capacity: 100,
      panic_threshold: 2, max_scale_up_rate: 1000, max_scale_down_rate: 2, stable_window_s: 60, scale_down_delay_s: 0,
      activation_scale: 0, reachable: true}
    ready_at_creation: 1
  series:
  - {t: 0, ready: 2, stable: 1, panic: 100.5}
  expect:
    steps:
    - {valid: true, desired: 1, ebc: -1, panic: false}
- name: derived-panic-at-two-of-one
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/scaling/autoscaler.go, Scale'
  shows: with one ready pod, any load that needs two pods is already a panic (ratio is exactly 2)
  kind: decision
  config:
    decider: {scaling_metric: concurrency, target_value: 70, total_value: 100, target_burst_capacity: 211, activator_capacity: 100,
      panic_threshold: 2, max_scale_up_rate: 1000, max_scale_down_rate: 2, stable_window_s: 60, scale_down_delay_s: 0,
      activation_scale: 0, reachable: true}
    ready_at_creation: 1
  series:
  - {t: 0, ready: 1, stable: 70, panic: 70.1}
  expect:
    steps:
    - {valid: true, desired: 2, ebc: -182, panic: true, panic_since: 0}
- name: derived-panic-ends-strictly-after-stable-window
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/scaling/autoscaler.go, Scale'
  shows: panic is over only when strictly more than one stable window has passed since it was last renewed
  kind: decision
  config:
    decider: {scaling_metric: concurrency, target_value: 70, total_value: 100, target_burst_capacity: 211, activator_capacity: 100,
      panic_threshold: 2, max_scale_up_rate: 1000, max_scale_down_rate: 2, stable_window_s: 60, scale_down_delay_s: 0,
      activation_scale: 0, reachable: true}
    ready_at_creation: 1
  series:
  - {t: 0, ready: 1, stable: 700, panic: 700}
  - {t: 60, ready: 10, stable: 0, panic: 0}
  - {t: 60.001, ready: 10, stable: 0, panic: 0}
  expect:
    steps:
    - {valid: true, desired: 10, ebc: -811, panic: true}
    - {valid: true, desired: 10, ebc: 789, panic: true}
    - {valid: true, desired: 5, ebc: 789, panic: false}
- name: derived-panic-keeps-above-later-stable
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/scaling/autoscaler.go, Scale'
  shows: during panic the answer never falls below the largest one given since panic began
  kind: decision
  config:
    decider: {scaling_metric: concurrency, target_value: 10, total_value: 10, target_burst_capacity: 0, activator_capacity: 100,
      panic_threshold: 2, max_scale_up_rate: 1000, max_scale_down_rate: 2, stable_window_s: 60, scale_down_delay_s: 0,
      activation_scale: 0, reachable: true}
    ready_at_creation: 1
  series:
  - {t: 0, ready: 1, stable: 100, panic: 300}
  - {t: 2, ready: 30, stable: 120, panic: 50}
  - {t: 4, ready: 30, stable: 310, panic: 10}
  expect:
    steps:
    - {valid: true, desired: 30, ebc: 0, panic: true, max_panic_pods: 30}
    - {valid: true, desired: 30, ebc: 0, panic: true, max_panic_pods: 30}
    - {valid: true, desired: 31, ebc: 0, panic: true, max_panic_pods: 31}
- name: derived-panic-threshold-zero-never-calms
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/scaling/autoscaler.go, Scale'
  shows: a threshold of 0 (the config map accepts it) is always exceeded, so panic never ends and pods are never
    taken away
  kind: decision
  config:
    decider: {scaling_metric: concurrency, target_value: 70, total_value: 100, target_burst_capacity: 211, activator_capacity: 100,
      panic_threshold: 0, max_scale_up_rate: 1000, max_scale_down_rate: 2, stable_window_s: 60, scale_down_delay_s: 0,
      activation_scale: 0, reachable: true}
    ready_at_creation: 1
  series:
  - {t: 0, ready: 1, stable: 500, panic: 500}
  - {t: 3600, ready: 8, stable: 0, panic: 0}
  expect:
    steps:
    - {valid: true, desired: 8, ebc: -611, panic: true}
    - {valid: true, desired: 8, ebc: 589, panic: true}
- name: derived-rps-ignores-container-total-for-ebc
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/scaling/autoscaler.go, Scale'
  shows: with the rps metric, burst capacity compares requests per second with a burst given in concurrent requests
  kind: decision
  config:
    decider: {scaling_metric: rps, target_value: 140, total_value: 200, target_burst_capacity: 211, activator_capacity: 150,
      panic_threshold: 2, max_scale_up_rate: 10, max_scale_down_rate: 10, stable_window_s: 60, scale_down_delay_s: 0,
      activation_scale: 0, reachable: true}
    ready_at_creation: 1
  series:
  - {t: 0, ready: 2, stable: 100, panic: 100}
  expect:
    steps:
    - {valid: true, desired: 1, ebc: 89}
- name: derived-scale-down-delay-added-later-is-ignored
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/scaling/autoscaler.go, Scale'
  shows: the delay window is made at creation only; switching a delay on by an update does nothing
  kind: decision
  config:
    decider: {scaling_metric: concurrency, target_value: 10, total_value: 13.333333333333334, target_burst_capacity: 0,
      activator_capacity: 150, panic_threshold: 2, max_scale_up_rate: 10, max_scale_down_rate: 10, stable_window_s: 60,
      scale_down_delay_s: 0, activation_scale: 0, reachable: true}
    ready_at_creation: 1
  series:
  - {t: 0, ready: 1, stable: 40, panic: 10}
  - t: 2
    ready: 4
    stable: 0
    panic: 0
    update: {scaling_metric: concurrency, target_value: 10, total_value: 13.333333333333334, target_burst_capacity: 0,
      activator_capacity: 150, panic_threshold: 2, max_scale_up_rate: 10, max_scale_down_rate: 10, stable_window_s: 60,
      scale_down_delay_s: 300, activation_scale: 0, reachable: true}
  expect:
    steps:
    - {valid: true, desired: 4, ebc: 0}
    - {valid: true, desired: 0, ebc: 0}
- name: derived-scale-down-delay-slot-rounding
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/scaling/autoscaler.go, Scale'
  shows: the delay window has ceil(delay/2s) slots of 2 s, so a value lives between delay-2s and delay
  kind: decision
  notes: a 3 s delay holds for slots 0 and 1; at 4 s the value of slot 0 is gone
  config:
    decider: {scaling_metric: concurrency, target_value: 10, total_value: 13.333333333333334, target_burst_capacity: 0,
      activator_capacity: 150, panic_threshold: 2, max_scale_up_rate: 10, max_scale_down_rate: 10, stable_window_s: 60,
      scale_down_delay_s: 3, activation_scale: 0, reachable: true}
    ready_at_creation: 1
  series:
  - {t: 0, ready: 1, stable: 40, panic: 0}
  - {t: 2, ready: 4, stable: 0, panic: 0}
  - {t: 3.9, ready: 4, stable: 0, panic: 0}
  - {t: 4, ready: 4, stable: 0, panic: 0}
  expect:
    steps:
    - {valid: true, desired: 4, ebc: 0}
    - {valid: true, desired: 4, ebc: 0}
    - {valid: true, desired: 4, ebc: 0}
    - {valid: true, desired: 0, ebc: 0}
- name: derived-scale-down-halves-per-evaluation
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/scaling/autoscaler.go, Scale'
  shows: with the default down rate of 2 a reachable revision halves at each evaluation, then reaches zero
  kind: decision
  notes: floor(1/2) is 0, so the last pod is not protected by the rate limit
  config:
    decider: {scaling_metric: concurrency, target_value: 70, total_value: 100, target_burst_capacity: 211, activator_capacity: 100,
      panic_threshold: 2, max_scale_up_rate: 1000, max_scale_down_rate: 2, stable_window_s: 60, scale_down_delay_s: 0,
      activation_scale: 0, reachable: true}
    ready_at_creation: 1
  series:
  - {t: 0, ready: 8, stable: 0, panic: 0}
  - {t: 2, ready: 4, stable: 0, panic: 0}
  - {t: 4, ready: 2, stable: 0, panic: 0}
  - {t: 6, ready: 1, stable: 0, panic: 0}
  expect:
    steps:
    - {valid: true, desired: 4, ebc: 589}
    - {valid: true, desired: 2, ebc: 189}
    - {valid: true, desired: 1, ebc: -11}
    - {valid: true, desired: 0, ebc: -111}
- name: derived-scale-up-limit-uses-ready-not-desired
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/scaling/autoscaler.go, Scale'
  shows: the up limit is computed from ready pods, so slow starting pods hold growth back
  kind: decision
  config:
    decider: {scaling_metric: concurrency, target_value: 1, total_value: 1.3333333333333333, target_burst_capacity: 0,
      activator_capacity: 150, panic_threshold: 2, max_scale_up_rate: 2, max_scale_down_rate: 10, stable_window_s: 60,
      scale_down_delay_s: 0, activation_scale: 0, reachable: true}
    ready_at_creation: 1
  series:
  - {t: 0, ready: 2, stable: 100, panic: 100}
  - {t: 2, ready: 2, stable: 100, panic: 100}
  - {t: 4, ready: 4, stable: 100, panic: 100}
  expect:
    steps:
    - {valid: true, desired: 4, ebc: 0}
    - {valid: true, desired: 4, ebc: 0}
    - {valid: true, desired: 8, ebc: 0}
- name: derived-unreachable-with-traffic-still-scales
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/scaling/autoscaler.go, Scale'
  shows: a revision without routes is still scaled by its load
  kind: decision
  config:
    decider: {scaling_metric: concurrency, target_value: 10, total_value: 13.333333333333334, target_burst_capacity: 0,
      activator_capacity: 150, panic_threshold: 2, max_scale_up_rate: 10, max_scale_down_rate: 10, stable_window_s: 60,
      scale_down_delay_s: 0, activation_scale: 0, reachable: false}
    ready_at_creation: 1
  series:
  - {t: 0, ready: 3, stable: 25, panic: 25}
  - {t: 2, ready: 3, stable: 0, panic: 0}
  expect:
    steps:
    - {valid: true, desired: 3, ebc: 0}
    - {valid: true, desired: 0, ebc: 0}
