- name: derived-cc1-with-defaults
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/kpa.go, computeNumActivators'
  shows: 'with container concurrency 1 the burst term dominates: ceil(221/100)'
  kind: num-activators
  config: {total_value: 1, target_burst_capacity: 211, activator_capacity: 100}
  series:
  - {ready: 10}
  expect: [3]
- name: derived-fractional
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/kpa.go, computeNumActivators'
  shows: never less than 2
  kind: num-activators
  config: {total_value: 0.5, target_burst_capacity: 1, activator_capacity: 100}
  series:
  - {ready: 3}
  expect: [2]
- name: derived-rounding-up
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/kpa.go, computeNumActivators'
  shows: ceil(311/100)
  kind: num-activators
  config: {total_value: 100, target_burst_capacity: 211, activator_capacity: 100}
  series:
  - {ready: 1}
  expect: [4]
