- name: derived-capacity-lowered-below-running
  source: 'executed against knative/serving 98e5ef90aa70: pkg/queue/breaker.go'
  shows: lowering capacity interrupts nobody; nobody starts until enough have finished
  kind: breaker
  config: {queue_depth: 10, max_concurrency: 3, initial_capacity: 3}
  series:
  - {op: enter, id: a}
  - {op: enter, id: b}
  - {op: enter, id: c}
  - {op: capacity, value: 1}
  - {op: enter, id: d}
  - {op: finish, id: a}
  - {op: finish, id: b}
  - {op: finish, id: c}
  - {op: finish, id: d}
  expect:
  - {running: 1, queued: 0}
  - {running: 2, queued: 0}
  - {running: 3, queued: 0}
  - {capacity: 1, running: 3, queued: 0}
  - {outcome: queued, running: 3, queued: 1}
  - {running: 2, queued: 1}
  - {running: 1, queued: 1}
  - {running: 1, queued: 0}
  - {running: 0, queued: 0}
- name: derived-capacity-may-exceed-max
  source: 'executed against knative/serving 98e5ef90aa70: pkg/queue/breaker.go'
  shows: capacity may be set above the limit; the number of places in total does not grow with it
  kind: breaker
  notes: places in total stay queue depth + max concurrency = 2
  config: {queue_depth: 1, max_concurrency: 1, initial_capacity: 1}
  series:
  - {op: capacity, value: 3}
  - {op: enter, id: a}
  - {op: enter, id: b}
  - {op: enter, id: c}
  expect:
  - {capacity: 3, running: 0, queued: 0}
  - {outcome: running, running: 1, queued: 0}
  - {outcome: running, running: 2, queued: 0}
  - {outcome: queue-full, running: 2, queued: 0}
