- name: derived-activation-scale-one-with-min
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: activation-scale 1 is refused even when it equals min-scale
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/activation-scale: '1', autoscaling.knative.dev/min-scale: '1'}
  series: []
  expect:
    valid: false
    errors:
    - class: generic
      message: activation-scale=1 must be greater than 1
      paths: [autoscaling.knative.dev/activation-scale]
- name: derived-activation-scale-one
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: activation-scale must be at least 2
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/activation-scale: '1'}
  series: []
  expect:
    valid: false
    errors:
    - class: generic
      message: activation-scale=1 must be greater than 1
      paths: [autoscaling.knative.dev/activation-scale]
- name: derived-activation-scale-text
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: activation-scale must be a number
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/activation-scale: two}
  series: []
  expect:
    valid: false
    errors:
    - class: invalid-value
      message: 'invalid value: two'
      paths: [autoscaling.knative.dev/activation-scale]
- name: derived-activation-scale-zero
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: activation-scale must be at least 2
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/activation-scale: '0'}
  series: []
  expect:
    valid: false
    errors:
    - class: generic
      message: activation-scale=0 must be greater than 1
      paths: [autoscaling.knative.dev/activation-scale]
- name: derived-algorithm-weighted
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: the weighted algorithm is accepted
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/class: kpa.autoscaling.knative.dev, autoscaling.knative.dev/metric-aggregation-algorithm: weighted-exponential}
  series: []
  expect: {valid: true}
- name: derived-both-spellings
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: with both spellings only the dashed one is read
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/min-scale: '1', autoscaling.knative.dev/minScale: foo}
  series: []
  expect: {valid: true}
- name: derived-burst-capacity-infinite
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: infinity passes as burst capacity (bug)
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/target-burst-capacity: Inf}
  series: []
  expect: {valid: true}
- name: derived-class-empty
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: an empty class is accepted
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/class: ''}
  series: []
  expect: {valid: true}
- name: derived-delay-longest
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: one hour is the longest delay
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/scale-down-delay: 1h}
  series: []
  expect: {valid: true}
- name: derived-hpa-any-metric
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: any non-empty metric is accepted for hpa
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/class: hpa.autoscaling.knative.dev, autoscaling.knative.dev/metric: whatever}
  series: []
  expect: {valid: true}
- name: derived-hpa-rps
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: hpa with rps is accepted (it becomes a custom metric)
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/class: hpa.autoscaling.knative.dev, autoscaling.knative.dev/metric: rps}
  series: []
  expect: {valid: true}
- name: derived-initial-scale-above-max-scale
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: initial-scale is not compared with max-scale
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/initial-scale: '20', autoscaling.knative.dev/max-scale: '8'}
  series: []
  expect: {valid: true}
- name: derived-initial-scale-beyond-32-bits
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: a number beyond 32 bits passes although it is ignored later (bug)
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/initial-scale: '3000000000'}
  series: []
  expect: {valid: true}
- name: derived-kpa-memory
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: memory is not a metric of kpa
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/metric: memory}
  series: []
  expect:
    valid: false
    errors:
    - class: invalid-value
      message: 'invalid value: memory'
      paths: [autoscaling.knative.dev/metric]
- name: derived-leading-zero
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: leading zeros are accepted
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/max-scale: '007'}
  series: []
  expect: {valid: true}
- name: derived-min-scale-above-cluster-max
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: min-scale is not compared with the cluster's max-scale (bug)
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false',
      max-scale: '3'}
    annotations: {autoscaling.knative.dev/min-scale: '10'}
  series: []
  expect: {valid: true}
- name: derived-old-spelling-min-scale
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: the camel case spelling is checked under its own name
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/minScale: '-1'}
  series: []
  expect:
    valid: false
    errors:
    - class: out-of-bounds
      message: expected 0 <= -1 <= 2147483647
      paths: [autoscaling.knative.dev/minScale]
- name: derived-panic-window-nan
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: not-a-number passes the range check (bug)
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/panic-window-percentage: NaN}
  series: []
  expect: {valid: true}
- name: derived-retention-without-seconds-precision
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: the retention period may have fractions of a second, unlike the window
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/scale-to-zero-pod-retention-period: 1500ms}
  series: []
  expect: {valid: true}
- name: derived-target-infinite
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: 'infinity passes as a target (bug: the desired scale is then always 0)'
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/target: Inf}
  series: []
  expect: {valid: true}
- name: derived-target-nan
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: 'not-a-number passes as a target (bug: comparisons with it are all false)'
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/target: NaN}
  series: []
  expect: {valid: true}
- name: derived-target-smallest
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: 0.01 is the smallest target
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/target: '0.01'}
  series: []
  expect: {valid: true}
- name: derived-target-underscore
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: digit separators are accepted in numbers
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/target: '1_000'}
  series: []
  expect: {valid: true}
- name: derived-unknown-annotation
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: unknown annotations of the group are not noticed here
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/target-burst: '5'}
  series: []
  expect: {valid: true}
- name: derived-utilization-100
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: 100 % is allowed (which keeps the activator in the path for any positive burst capacity when all is used)
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/target-utilization-percentage: '100'}
  series: []
  expect: {valid: true}
- name: derived-utilization-fraction
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: unlike the config map, the annotation does not take a fraction below 1
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/target-utilization-percentage: '0.7'}
  series: []
  expect:
    valid: false
    errors:
    - class: out-of-bounds
      message: expected 1 <= 0.7 <= 100
      paths: [autoscaling.knative.dev/target-utilization-percentage]
- name: derived-window-for-hpa
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: the window is checked for hpa too
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/class: hpa.autoscaling.knative.dev, autoscaling.knative.dev/window: 7s}
  series: []
  expect: {valid: true}
- name: derived-window-longest
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: one hour is the longest window
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/window: 1h}
  series: []
  expect: {valid: true}
- name: derived-window-shortest
  source: 'executed against knative/serving 98e5ef90aa70: pkg/apis/autoscaling/annotation_validation.go, ValidateAnnotations'
  shows: 6 s is the shortest window
  kind: annotations
  config:
    config-autoscaler: {pod-autoscaler-class: kpa.autoscaling.knative.dev, max-scale-limit: '0', allow-zero-initial-scale: 'false'}
    annotations: {autoscaling.knative.dev/window: 6s}
  series: []
  expect: {valid: true}
