- name: derived-above-32-bits
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/resources/decider.go, GetInitialScale'
  shows: a number beyond 32 bits passes validation but is then ignored
  kind: initial-scale
  config:
    config-autoscaler: {initial-scale: '4'}
    pa:
      annotations: {autoscaling.knative.dev/initial-scale: '3000000000'}
  series: []
  expect: 4
- name: derived-both-spellings
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/resources/decider.go, GetInitialScale'
  shows: the dashed spelling wins
  kind: initial-scale
  config:
    config-autoscaler: {}
    pa:
      annotations: {autoscaling.knative.dev/initial-scale: '3', autoscaling.knative.dev/initialScale: '6'}
  series: []
  expect: 3
- name: derived-old-spelling
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/kpa/resources/decider.go, GetInitialScale'
  shows: the camel case spelling still works
  kind: initial-scale
  config:
    config-autoscaler: {}
    pa:
      annotations: {autoscaling.knative.dev/initialScale: '6'}
  series: []
  expect: 6
