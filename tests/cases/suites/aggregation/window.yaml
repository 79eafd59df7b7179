- name: derived-first-second-counts-fully
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/aggregation/bucketing.go, WindowAverage'
  shows: the first report alone is the average of stable and panic window alike
  kind: window
  notes: so the very first request burst decides the first scale
  config: {algorithm: linear, window_s: 60, granularity_s: 1}
  series:
  - {op: record, t: 0, value: 100}
  - {op: average, t: 0}
  - {op: average, t: 0.999}
  expect: [null, 100, 100]
- name: derived-is-empty-strictly-after-window
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/aggregation/bucketing.go, IsEmpty'
  shows: data counts as gone only more than one window after the last write, while the average is 0 already at one
    window
  kind: window
  config: {algorithm: linear, window_s: 60, granularity_s: 1}
  series:
  - {op: record, t: 0, value: 5}
  - {op: is-empty, t: 60}
  - {op: average, t: 60}
  - {op: is-empty, t: 61}
  expect: [null, false, 0, true]
- name: derived-linear-rounds-to-six-digits
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/aggregation/bucketing.go, roundToNDigits'
  shows: averages are rounded to six decimals
  kind: window
  config: {algorithm: linear, window_s: 3, granularity_s: 1}
  series:
  - {op: record, t: 0, value: 1}
  - {op: record, t: 1, value: 0}
  - {op: record, t: 2, value: 0}
  - {op: average, t: 2}
  expect: [null, null, null, 0.333333]
- name: derived-two-reports-in-one-second-read-as-double
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/aggregation/bucketing.go, Record'
  shows: two reports of one source in the same second are added
  kind: window
  config: {algorithm: linear, window_s: 6, granularity_s: 1}
  series:
  - {op: record, t: 0, value: 10}
  - {op: record, t: 0.9, value: 10}
  - {op: average, t: 0}
  - {op: record, t: 2, value: 10}
  - {op: average, t: 2}
  expect: [null, null, 20, null, 10]
- name: derived-weighted-remembers-for-the-whole-window
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/aggregation/bucketing.go, WindowAverage'
  shows: with the weighted average one busy second stays above zero until it leaves the window
  kind: window
  notes: so weighting makes growth faster but does not make scale to zero faster
  config: {algorithm: weighted-exponential, window_s: 60, granularity_s: 1}
  series:
  - {op: record, t: 0, value: 10}
  - {op: record, t: 1, value: 0}
  - {op: record, t: 2, value: 0}
  - {op: record, t: 3, value: 0}
  - {op: record, t: 4, value: 0}
  - {op: record, t: 5, value: 0}
  - {op: record, t: 6, value: 0}
  - {op: record, t: 7, value: 0}
  - {op: record, t: 8, value: 0}
  - {op: record, t: 9, value: 0}
  - {op: record, t: 10, value: 0}
  - {op: record, t: 11, value: 0}
  - {op: record, t: 12, value: 0}
  - {op: record, t: 13, value: 0}
  - {op: record, t: 14, value: 0}
  - {op: record, t: 15, value: 0}
  - {op: record, t: 16, value: 0}
  - {op: record, t: 17, value: 0}
  - {op: record, t: 18, value: 0}
  - {op: record, t: 19, value: 0}
  - {op: record, t: 20, value: 0}
  - {op: record, t: 21, value: 0}
  - {op: record, t: 22, value: 0}
  - {op: record, t: 23, value: 0}
  - {op: record, t: 24, value: 0}
  - {op: record, t: 25, value: 0}
  - {op: record, t: 26, value: 0}
  - {op: record, t: 27, value: 0}
  - {op: record, t: 28, value: 0}
  - {op: record, t: 29, value: 0}
  - {op: record, t: 30, value: 0}
  - {op: record, t: 31, value: 0}
  - {op: record, t: 32, value: 0}
  - {op: record, t: 33, value: 0}
  - {op: record, t: 34, value: 0}
  - {op: record, t: 35, value: 0}
  - {op: record, t: 36, value: 0}
  - {op: record, t: 37, value: 0}
  - {op: record, t: 38, value: 0}
  - {op: record, t: 39, value: 0}
  - {op: record, t: 40, value: 0}
  - {op: record, t: 41, value: 0}
  - {op: record, t: 42, value: 0}
  - {op: record, t: 43, value: 0}
  - {op: record, t: 44, value: 0}
  - {op: record, t: 45, value: 0}
  - {op: record, t: 46, value: 0}
  - {op: record, t: 47, value: 0}
  - {op: record, t: 48, value: 0}
  - {op: record, t: 49, value: 0}
  - {op: record, t: 50, value: 0}
  - {op: record, t: 51, value: 0}
  - {op: record, t: 52, value: 0}
  - {op: record, t: 53, value: 0}
  - {op: record, t: 54, value: 0}
  - {op: record, t: 55, value: 0}
  - {op: record, t: 56, value: 0}
  - {op: record, t: 57, value: 0}
  - {op: record, t: 58, value: 0}
  - {op: record, t: 59, value: 0}
  - {op: positive, t: 59}
  - {op: record, t: 60, value: 0}
  - {op: average, t: 60}
  expect: [null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null,
    null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null,
    null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null,
    null, null, null, null, null, null, null, true, null, 0]
- name: derived-weighted-starts-low
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/aggregation/bucketing.go, WindowAverage'
  shows: the weighted average of a single report is only the newest weight (0.2 for long windows) times the value
  kind: window
  notes: 'unlike the linear average it does not divide by the buckets seen so far: a cold start of 100 requests
    reads as 20'
  config: {algorithm: weighted-exponential, window_s: 60, granularity_s: 1}
  series:
  - {op: record, t: 0, value: 100}
  - {op: average, t: 0}
  - {op: record, t: 1, value: 100}
  - {op: average, t: 1}
  expect: [null, 20, null, 36]
- name: derived-zero-reports-pull-the-average-down
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/aggregation/bucketing.go, WindowAverage'
  shows: reported zeros do count
  kind: window
  config: {algorithm: linear, window_s: 60, granularity_s: 1}
  series:
  - {op: record, t: 0, value: 10}
  - {op: record, t: 1, value: 10}
  - {op: record, t: 2, value: 10}
  - {op: record, t: 3, value: 10}
  - {op: record, t: 4, value: 10}
  - {op: record, t: 5, value: 10}
  - {op: record, t: 6, value: 10}
  - {op: record, t: 7, value: 10}
  - {op: record, t: 8, value: 10}
  - {op: record, t: 9, value: 10}
  - {op: record, t: 10, value: 0}
  - {op: record, t: 11, value: 0}
  - {op: record, t: 12, value: 0}
  - {op: record, t: 13, value: 0}
  - {op: record, t: 14, value: 0}
  - {op: record, t: 15, value: 0}
  - {op: record, t: 16, value: 0}
  - {op: record, t: 17, value: 0}
  - {op: record, t: 18, value: 0}
  - {op: record, t: 19, value: 0}
  - {op: record, t: 20, value: 0}
  - {op: record, t: 21, value: 0}
  - {op: record, t: 22, value: 0}
  - {op: record, t: 23, value: 0}
  - {op: record, t: 24, value: 0}
  - {op: record, t: 25, value: 0}
  - {op: record, t: 26, value: 0}
  - {op: record, t: 27, value: 0}
  - {op: record, t: 28, value: 0}
  - {op: record, t: 29, value: 0}
  - {op: record, t: 30, value: 0}
  - {op: record, t: 31, value: 0}
  - {op: record, t: 32, value: 0}
  - {op: record, t: 33, value: 0}
  - {op: record, t: 34, value: 0}
  - {op: record, t: 35, value: 0}
  - {op: record, t: 36, value: 0}
  - {op: record, t: 37, value: 0}
  - {op: record, t: 38, value: 0}
  - {op: record, t: 39, value: 0}
  - {op: average, t: 39}
  expect: [null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null,
    null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null,
    null, null, null, null, null, 2.5]
