- name: derived-activator-and-pods-add-up
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/metrics/collector.go'
  shows: the activator's stat and the scraped one of the same second add to the true load because pods subtract
    what was proxied
  kind: collector
  config: {stable_window_s: 60, panic_window_s: 6, scrape_target: original-target}
  series:
  - {op: stat, t: 0, concurrency: 40, requests: 80}
  - {op: stat, t: 0.4, concurrency: 40, requests: 80, proxied_concurrency: 40, proxied_requests: 80}
  - {op: query, t: 0}
  expect:
  - null
  - null
  - {stable: 40, panic: 40, stable_rps: 80, panic_rps: 80}
- name: derived-data-gone-after-window
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/metrics/collector.go'
  shows: data is an error again only more than one stable window after the last stat; the average is zero one second
    earlier
  kind: collector
  config: {stable_window_s: 60, panic_window_s: 6, scrape_target: original-target}
  series:
  - {op: stat, t: 0, concurrency: 10, requests: 10}
  - {op: query, t: 60}
  - {op: query, t: 61}
  expect:
  - null
  - {stable: 0, panic: 0, stable_rps: 0, panic_rps: 0}
  - {error: no-data}
- name: derived-pods-may-report-less-than-proxied
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/metrics/collector.go'
  shows: a pod stat can be negative when its proxied part is larger; it is not clamped
  kind: collector
  notes: negative averages lead to a desired scale of at most 0
  config: {stable_window_s: 60, panic_window_s: 6, scrape_target: original-target}
  series:
  - {op: stat, t: 0, concurrency: 5, requests: 5, proxied_concurrency: 8, proxied_requests: 8}
  - {op: query, t: 0}
  expect:
  - null
  - {stable: -3, panic: -3, stable_rps: -3, panic_rps: -3}
- name: derived-weighted
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/metrics/collector.go'
  shows: the algorithm applies to both windows; the shorter panic window weighs the newest second more
  kind: collector
  config: {stable_window_s: 60, panic_window_s: 6, scrape_target: original-target, algorithm: weighted-exponential}
  series:
  - {op: stat, t: 0, concurrency: 10, requests: 10}
  - {op: stat, t: 1, concurrency: 20, requests: 20}
  - {op: query, t: 1, digits: 6}
  expect:
  - null
  - null
  - {stable: 5.6, panic: 17.381406, stable_rps: 5.6, panic_rps: 17.381406}
