- name: derived-bool-one
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/config/config.go, NewConfigFromMap'
  shows: 1 is true
  kind: config-autoscaler
  config:
    data: {enable-scale-to-zero: '1'}
  series: []
  expect:
    valid: true
    values: {enable-scale-to-zero: true, allow-zero-initial-scale: false, pod-autoscaler-class: kpa.autoscaling.knative.dev,
      container-concurrency-target-fraction: 0.7, container-concurrency-target-default: 100, rps-target-utilization: 0.7,
      requests-per-second-target-default: 200, target-burst-capacity: 211, activator-capacity: 100, max-scale-up-rate: 1000,
      max-scale-down-rate: 2, panic-window-percentage: 10, panic-threshold-percentage: 200, initial-scale: 1, min-scale: 0,
      max-scale: 0, max-scale-limit: 0, stable-window-s: 60, scale-down-delay-s: 0, scale-to-zero-grace-period-s: 30,
      scale-to-zero-pod-retention-period-s: 0}
- name: derived-bool-yes
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/config/config.go, NewConfigFromMap'
  shows: yes is not a boolean
  kind: config-autoscaler
  config:
    data: {enable-scale-to-zero: 'yes'}
  series: []
  expect:
    valid: false
    errors:
    - {class: parse, message: 'failed to parse data: failed to parse "enable-scale-to-zero": strconv.ParseBool:
        parsing "yes": invalid syntax'}
- name: derived-delay-longer-than-an-hour
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/config/config.go, NewConfigFromMap'
  shows: the cluster's scale-down delay has no upper bound, unlike the annotation
  kind: config-autoscaler
  config:
    data: {scale-down-delay: 2h}
  series: []
  expect:
    valid: true
    values: {enable-scale-to-zero: true, allow-zero-initial-scale: false, pod-autoscaler-class: kpa.autoscaling.knative.dev,
      container-concurrency-target-fraction: 0.7, container-concurrency-target-default: 100, rps-target-utilization: 0.7,
      requests-per-second-target-default: 200, target-burst-capacity: 211, activator-capacity: 100, max-scale-up-rate: 1000,
      max-scale-down-rate: 2, panic-window-percentage: 10, panic-threshold-percentage: 200, initial-scale: 1, min-scale: 0,
      max-scale: 0, max-scale-limit: 0, stable-window-s: 60, scale-down-delay-s: 7200, scale-to-zero-grace-period-s: 30,
      scale-to-zero-pod-retention-period-s: 0}
- name: derived-empty-class
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/config/config.go, NewConfigFromMap'
  shows: an empty class is accepted
  kind: config-autoscaler
  config:
    data: {pod-autoscaler-class: ''}
  series: []
  expect:
    valid: true
    values: {enable-scale-to-zero: true, allow-zero-initial-scale: false, pod-autoscaler-class: '', container-concurrency-target-fraction: 0.7,
      container-concurrency-target-default: 100, rps-target-utilization: 0.7, requests-per-second-target-default: 200,
      target-burst-capacity: 211, activator-capacity: 100, max-scale-up-rate: 1000, max-scale-down-rate: 2, panic-window-percentage: 10,
      panic-threshold-percentage: 200, initial-scale: 1, min-scale: 0, max-scale: 0, max-scale-limit: 0, stable-window-s: 60,
      scale-down-delay-s: 0, scale-to-zero-grace-period-s: 30, scale-to-zero-pod-retention-period-s: 0}
- name: derived-grace-fraction
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/config/config.go, NewConfigFromMap'
  shows: any positive grace period is accepted
  kind: config-autoscaler
  config:
    data: {scale-to-zero-grace-period: 1ms}
  series: []
  expect:
    valid: true
    values: {enable-scale-to-zero: true, allow-zero-initial-scale: false, pod-autoscaler-class: kpa.autoscaling.knative.dev,
      container-concurrency-target-fraction: 0.7, container-concurrency-target-default: 100, rps-target-utilization: 0.7,
      requests-per-second-target-default: 200, target-burst-capacity: 211, activator-capacity: 100, max-scale-up-rate: 1000,
      max-scale-down-rate: 2, panic-window-percentage: 10, panic-threshold-percentage: 200, initial-scale: 1, min-scale: 0,
      max-scale: 0, max-scale-limit: 0, stable-window-s: 60, scale-down-delay-s: 0, scale-to-zero-grace-period-s: 0.001,
      scale-to-zero-pod-retention-period-s: 0}
- name: derived-infinite-burst-capacity
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/config/config.go, NewConfigFromMap'
  shows: infinity passes as burst capacity (bug)
  kind: config-autoscaler
  config:
    data: {target-burst-capacity: +Inf}
  series: []
  expect: {valid: true}
- name: derived-max-scale-too-large
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/config/config.go, NewConfigFromMap'
  shows: numbers beyond 32 bits are refused
  kind: config-autoscaler
  config:
    data: {max-scale: '2147483648'}
  series: []
  expect:
    valid: false
    errors:
    - {class: parse, message: 'failed to parse data: failed to parse "max-scale": strconv.ParseInt: parsing "2147483648":
        value out of range'}
- name: derived-min-scale-equal-max
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/config/config.go, NewConfigFromMap'
  shows: equal bounds are accepted
  kind: config-autoscaler
  config:
    data: {max-scale: '3', min-scale: '3'}
  series: []
  expect:
    valid: true
    values: {enable-scale-to-zero: true, allow-zero-initial-scale: false, pod-autoscaler-class: kpa.autoscaling.knative.dev,
      container-concurrency-target-fraction: 0.7, container-concurrency-target-default: 100, rps-target-utilization: 0.7,
      requests-per-second-target-default: 200, target-burst-capacity: 211, activator-capacity: 100, max-scale-up-rate: 1000,
      max-scale-down-rate: 2, panic-window-percentage: 10, panic-threshold-percentage: 200, initial-scale: 1, min-scale: 3,
      max-scale: 3, max-scale-limit: 0, stable-window-s: 60, scale-down-delay-s: 0, scale-to-zero-grace-period-s: 30,
      scale-to-zero-pod-retention-period-s: 0}
- name: derived-nan-scale-up-rate
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/config/config.go, NewConfigFromMap'
  shows: not-a-number passes the check of the rates (bug)
  kind: config-autoscaler
  config:
    data: {max-scale-up-rate: NaN}
  series: []
  expect: {valid: true}
- name: derived-panic-threshold-unchecked-zero
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/config/config.go, NewConfigFromMap'
  shows: 'the cluster''s panic threshold is not checked at all (bug: 0 means panic for ever)'
  kind: config-autoscaler
  config:
    data: {panic-threshold-percentage: '0'}
  series: []
  expect:
    valid: true
    values: {enable-scale-to-zero: true, allow-zero-initial-scale: false, pod-autoscaler-class: kpa.autoscaling.knative.dev,
      container-concurrency-target-fraction: 0.7, container-concurrency-target-default: 100, rps-target-utilization: 0.7,
      requests-per-second-target-default: 200, target-burst-capacity: 211, activator-capacity: 100, max-scale-up-rate: 1000,
      max-scale-down-rate: 2, panic-window-percentage: 10, panic-threshold-percentage: 0, initial-scale: 1, min-scale: 0,
      max-scale: 0, max-scale-limit: 0, stable-window-s: 60, scale-down-delay-s: 0, scale-to-zero-grace-period-s: 30,
      scale-to-zero-pod-retention-period-s: 0}
- name: derived-percentage-1-is-all
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/config/config.go, NewConfigFromMap'
  shows: 1 means 100 %, not 1 %
  kind: config-autoscaler
  config:
    data: {container-concurrency-target-percentage: '1'}
  series: []
  expect:
    valid: true
    values: {enable-scale-to-zero: true, allow-zero-initial-scale: false, pod-autoscaler-class: kpa.autoscaling.knative.dev,
      container-concurrency-target-fraction: 1, container-concurrency-target-default: 100, rps-target-utilization: 0.7,
      requests-per-second-target-default: 200, target-burst-capacity: 211, activator-capacity: 100, max-scale-up-rate: 1000,
      max-scale-down-rate: 2, panic-window-percentage: 10, panic-threshold-percentage: 200, initial-scale: 1, min-scale: 0,
      max-scale: 0, max-scale-limit: 0, stable-window-s: 60, scale-down-delay-s: 0, scale-to-zero-grace-period-s: 30,
      scale-to-zero-pod-retention-period-s: 0}
- name: derived-percentage-just-above-1
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/config/config.go, NewConfigFromMap'
  shows: 1.01 means 1.01 %
  kind: config-autoscaler
  config:
    data: {container-concurrency-target-percentage: '1.01'}
  series: []
  expect:
    valid: true
    values: {enable-scale-to-zero: true, allow-zero-initial-scale: false, pod-autoscaler-class: kpa.autoscaling.knative.dev,
      container-concurrency-target-fraction: 0.0101, container-concurrency-target-default: 100, rps-target-utilization: 0.7,
      requests-per-second-target-default: 200, target-burst-capacity: 211, activator-capacity: 100, max-scale-up-rate: 1000,
      max-scale-down-rate: 2, panic-window-percentage: 10, panic-threshold-percentage: 200, initial-scale: 1, min-scale: 0,
      max-scale: 0, max-scale-limit: 0, stable-window-s: 60, scale-down-delay-s: 0, scale-to-zero-grace-period-s: 30,
      scale-to-zero-pod-retention-period-s: 0}
- name: derived-retention-fraction
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/config/config.go, NewConfigFromMap'
  shows: retention may have fractions of a second
  kind: config-autoscaler
  config:
    data: {scale-to-zero-pod-retention-period: 1500ms}
  series: []
  expect:
    valid: true
    values: {enable-scale-to-zero: true, allow-zero-initial-scale: false, pod-autoscaler-class: kpa.autoscaling.knative.dev,
      container-concurrency-target-fraction: 0.7, container-concurrency-target-default: 100, rps-target-utilization: 0.7,
      requests-per-second-target-default: 200, target-burst-capacity: 211, activator-capacity: 100, max-scale-up-rate: 1000,
      max-scale-down-rate: 2, panic-window-percentage: 10, panic-threshold-percentage: 200, initial-scale: 1, min-scale: 0,
      max-scale: 0, max-scale-limit: 0, stable-window-s: 60, scale-down-delay-s: 0, scale-to-zero-grace-period-s: 30,
      scale-to-zero-pod-retention-period-s: 1.5}
- name: derived-unknown-key
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/config/config.go, NewConfigFromMap'
  shows: misspelt keys are ignored silently
  kind: config-autoscaler
  config:
    data: {stable-windo: 5s}
  series: []
  expect:
    valid: true
    values: {enable-scale-to-zero: true, allow-zero-initial-scale: false, pod-autoscaler-class: kpa.autoscaling.knative.dev,
      container-concurrency-target-fraction: 0.7, container-concurrency-target-default: 100, rps-target-utilization: 0.7,
      requests-per-second-target-default: 200, target-burst-capacity: 211, activator-capacity: 100, max-scale-up-rate: 1000,
      max-scale-down-rate: 2, panic-window-percentage: 10, panic-threshold-percentage: 200, initial-scale: 1, min-scale: 0,
      max-scale: 0, max-scale-limit: 0, stable-window-s: 60, scale-down-delay-s: 0, scale-to-zero-grace-period-s: 30,
      scale-to-zero-pod-retention-period-s: 0}
- name: derived-window-whole-seconds
  source: 'executed against knative/serving 98e5ef90aa70: pkg/autoscaler/config/config.go, NewConfigFromMap'
  shows: whole seconds only
  kind: config-autoscaler
  config:
    data: {stable-window: 90500ms}
  series: []
  expect:
    valid: false
    errors:
    - {class: range, message: 'stable-window = 1m30.5s, must be specified with at most second precision'}
