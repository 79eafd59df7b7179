- name: derived-half-rounds-away-from-zero
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/resources/metric.go, MakeMetric'
  shows: 2.5 s is rounded to 3 s
  kind: metric-windows
  config:
    config-autoscaler: {stable-window: 60s, panic-window-percentage: '10'}
    pa:
      annotations: {autoscaling.knative.dev/class: kpa.autoscaling.knative.dev, autoscaling.knative.dev/window: 25s}
    metrics_service: ik
  series: []
  expect: {stable_window_s: 25, panic_window_s: 3, scrape_target: ik}
- name: derived-panic-as-long-as-stable
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/resources/metric.go, MakeMetric'
  shows: '100 %: both windows alike'
  kind: metric-windows
  config:
    config-autoscaler: {stable-window: 60s, panic-window-percentage: '10'}
    pa:
      annotations: {autoscaling.knative.dev/class: kpa.autoscaling.knative.dev, autoscaling.knative.dev/window: 30s,
        autoscaling.knative.dev/panic-window-percentage: '100'}
    metrics_service: ik
  series: []
  expect: {stable_window_s: 30, panic_window_s: 30, scrape_target: ik}
- name: derived-shortest-window
  source: 'executed against knative/serving 98e5ef90aa70: pkg/reconciler/autoscaling/resources/metric.go, MakeMetric'
  shows: the shortest window of 6 s leaves a panic window of one bucket
  kind: metric-windows
  config:
    config-autoscaler: {stable-window: 60s, panic-window-percentage: '10'}
    pa:
      annotations: {autoscaling.knative.dev/class: kpa.autoscaling.knative.dev, autoscaling.knative.dev/window: 6s}
    metrics_service: ik
  series: []
  expect: {stable_window_s: 6, panic_window_s: 1, scrape_target: ik}
