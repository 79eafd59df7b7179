- name: derived-one-header-only
  source: 'executed against knative/serving 98e5ef90aa70: pkg/activator/handler/context_handler.go, ServeHTTP'
  shows: with only one of both headers both come from the host
  kind: activator-revision
  config:
    revisions: [real-namespace/real-name]
  series:
  - headers: {Knative-Serving-Revision: other}
    host: real-name.real-namespace.svc.cluster.local
  expect:
  - {status: 200, revision: real-namespace/real-name}
- name: derived-other-error
  source: 'executed against knative/serving 98e5ef90aa70: pkg/activator/handler/handler.go, ServeHTTP'
  shows: 'any other error, such as a client that gave up: 500 without body'
  kind: activator-result
  config: {host: test-host}
  series:
  - {result: 'throttler: context canceled'}
  expect:
  - {status: 500, body: ''}
- name: derived-route-tag-not-default
  source: 'executed against knative/serving 98e5ef90aa70: pkg/queue/routetag_handler.go, GetRouteTagNameFromRequest'
  shows: 'label of request metrics: an explicit false is not the default route'
  kind: route-tag
  config: {}
  series:
  - headers: {Knative-Serving-Tag: t, Knative-Serving-Default-Route: 'false'}
  expect: [t]
