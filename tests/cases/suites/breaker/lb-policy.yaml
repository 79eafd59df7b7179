- name: concurrency-0
  source: 'executed against knative/serving 98e5ef90aa70: pkg/activator/net/throttler.go, newRevisionThrottler'
  shows: the policy follows from container concurrency
  kind: lb-choice
  config: {}
  series:
  - {container_concurrency: 0}
  expect: [random-choice-2]
- name: concurrency-1
  source: 'executed against knative/serving 98e5ef90aa70: pkg/activator/net/throttler.go, newRevisionThrottler'
  shows: the policy follows from container concurrency
  kind: lb-choice
  config: {}
  series:
  - {container_concurrency: 1}
  expect: [first-available]
- name: concurrency-10
  source: 'executed against knative/serving 98e5ef90aa70: pkg/activator/net/throttler.go, newRevisionThrottler'
  shows: the policy follows from container concurrency
  kind: lb-choice
  config: {}
  series:
  - {container_concurrency: 10}
  expect: [round-robin]
- name: concurrency-4
  source: 'executed against knative/serving 98e5ef90aa70: pkg/activator/net/throttler.go, newRevisionThrottler'
  shows: the policy follows from container concurrency
  kind: lb-choice
  config: {}
  series:
  - {container_concurrency: 4}
  expect: [round-robin]
- name: derived-first-available-packs
  source: 'executed against knative/serving 98e5ef90aa70: pkg/activator/net/lb_policy.go'
  shows: 'concurrency 2: the first pod is filled before the second gets anything'
  kind: lb-policy
  config:
    policy: first-available
    pods: ['0', '1']
    container_concurrency: 2
  series:
  - {op: pick, id: a}
  - {op: pick, id: b}
  - {op: pick, id: c}
  - {op: done, id: a}
  - {op: pick, id: d}
  expect:
  - {pod: '0'}
  - {pod: '0'}
  - {pod: '1'}
  - null
  - {pod: '0'}
