- name: mesh-mode-disabled-not-ready
  source: 'executed against knative/serving 98e5ef90aa70: pkg/activator/net/revision_backends.go, checkDests'
  shows: without mesh a pod that is not ready must answer, and there is no fallback
  kind: pod-probing
  config: {mesh_mode: disabled, passthrough_lb: false, probe_decides_before_kubernetes: true, cluster_ip: '129.0.0.1:1235'}
  series:
  - ready: []
    not_ready: ['128.0.0.1:1234']
    probes: {'128.0.0.1:1234': 503, '129.0.0.1:1235': ok}
  - ready: []
    not_ready: ['128.0.0.1:1234']
    probes: {'128.0.0.1:1234': ok}
  expect:
  - null
  - dests: ['128.0.0.1:1234']
