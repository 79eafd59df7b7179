- name: derived-slice-sorts-as-text
  source: 'executed against knative/serving 98e5ef90aa70: pkg/activator/net/throttler.go, assignSlice and updateCapacity'
  shows: pods are sorted by address as text, so 10.0.0.10 comes before 10.0.0.2
  kind: assign-slice
  config: {sorted_first: true}
  series:
  - pods: ['10.0.0.2:8012', '10.0.0.10:8012']
    index: 0
    activators: 2
  expect:
  - ['10.0.0.10:8012']
- name: derived-slice-ten-pods-three-activators
  source: 'executed against knative/serving 98e5ef90aa70: pkg/activator/net/throttler.go, assignSlice'
  shows: 'ten pods for three activators: what is left over goes to the first ones'
  kind: assign-slice
  config: {}
  series:
  - pods: [a, b, c, d, e, f, g, h, i, j]
    index: 0
    activators: 3
  - pods: [a, b, c, d, e, f, g, h, i, j]
    index: 1
    activators: 3
  - pods: [a, b, c, d, e, f, g, h, i, j]
    index: 2
    activators: 3
  expect:
  - [a, b, c, j]
  - [d, e, f]
  - [g, h, i]
- name: derived-slice-two-pods-three-activators
  source: 'executed against knative/serving 98e5ef90aa70: pkg/activator/net/throttler.go, assignSlice'
  shows: the third activator shares the first pod
  kind: assign-slice
  config: {}
  series:
  - pods: [a, b]
    index: 0
    activators: 3
  - pods: [a, b]
    index: 1
    activators: 3
  - pods: [a, b]
    index: 2
    activators: 3
  expect:
  - [a]
  - [b]
  - [a]
