- name: derived-create-tbc-zero
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/scaling/multiscaler.go, createScaler'
  shows: burst capacity 0 starts at 0
  kind: decider-lifecycle
  config:
    decider: {target_value: 1, target_burst_capacity: 0, total_value: 1, initial_scale: 1}
  series:
  - {op: create}
  expect:
  - {desired: -1, ebc: 0}
- name: derived-create-twice-is-idempotent
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/scaling/multiscaler.go, Create'
  shows: creating an existing decider returns the running one
  kind: decider-lifecycle
  config:
    decider: {target_value: 1}
  series:
  - {op: create}
  - op: tick
    result: {desired: 3, ebc: 5, valid: true}
  - {op: create}
  expect:
  - {desired: -1, ebc: 0}
  - {notified: true}
  - {desired: 3, ebc: 5}
- name: derived-ebc-value-updates-silently
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/scaling/multiscaler.go, updateLatestScale'
  shows: a new burst capacity of the same sign is stored but not announced
  kind: decider-lifecycle
  config:
    decider: {target_value: 1}
  series:
  - {op: create}
  - op: tick
    result: {desired: 3, ebc: 5, valid: true}
  - op: tick
    result: {desired: 3, ebc: 900, valid: true}
  - {op: get}
  expect:
  - {desired: -1, ebc: 0}
  - {notified: true}
  - {notified: false}
  - {desired: 3, ebc: 900}
- name: derived-invalid-result-ignored
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/scaling/multiscaler.go, tickScaler'
  shows: an invalid evaluation changes nothing and notifies nobody
  kind: decider-lifecycle
  config:
    decider: {target_value: 1}
  series:
  - {op: create}
  - op: tick
    result: {desired: 3, ebc: 5, valid: true}
  - op: tick
    result: {desired: 0, ebc: 0, valid: false}
  - {op: get}
  expect:
  - {desired: -1, ebc: 0}
  - {notified: true}
  - {notified: false}
  - {desired: 3, ebc: 5}
- name: derived-poke-ignored-when-running
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/scaling/multiscaler.go, Poke'
  shows: load for a decider above zero waits for the tick
  kind: decider-lifecycle
  config:
    decider: {target_value: 1}
  series:
  - {op: create}
  - op: tick
    result: {desired: 1, ebc: 10, valid: true}
  - op: poke
    concurrency: 5
    result: {desired: 5, ebc: 10, valid: true}
  - {op: get}
  expect:
  - {desired: -1, ebc: 0}
  - {notified: true}
  - {notified: false}
  - {desired: 1, ebc: 10}
- name: derived-poke-ignored-when-unknown
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/scaling/multiscaler.go, Poke'
  shows: 'a decider that was never evaluated (desired -1, as after a restart) is not poked: a cold start then waits
    for the 2 s tick'
  kind: decider-lifecycle
  config:
    decider: {target_value: 1}
  series:
  - {op: create}
  - op: poke
    concurrency: 1
    result: {desired: 1, ebc: 1, valid: true}
  - {op: get}
  expect:
  - {desired: -1, ebc: 0}
  - {notified: false}
  - {desired: -1, ebc: 0}
- name: derived-poke-ignored-without-load
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/scaling/multiscaler.go, Poke'
  shows: a stat without load does not poke
  kind: decider-lifecycle
  config:
    decider: {target_value: 1}
  series:
  - {op: create}
  - op: tick
    result: {desired: 0, ebc: 10, valid: true}
  - op: poke
    concurrency: 0
    result: {desired: 1, ebc: 1, valid: true}
  - {op: get}
  expect:
  - {desired: -1, ebc: 0}
  - {notified: true}
  - {notified: false}
  - {desired: 0, ebc: 10}
- name: derived-update-unknown
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/scaling/multiscaler.go, Update'
  shows: updating a decider that does not exist fails
  kind: decider-lifecycle
  config:
    decider: {target_value: 1}
  series:
  - op: update
    decider: {target_value: 10}
  expect:
  - {error: not-found}
