- name: derived-idle-counts-from-arrival
  source: 'executed against knative/serving 98e5ef90aa70: pkg/http/handler/timeout.go'
  shows: before the first byte the idle timeout counts from the arrival of the request, whatever the client still
    sends
  kind: timeout
  config: {timeout_s: 60, response_start_timeout_s: null, idle_timeout_s: 1, message: request timeout}
  series:
  - {do: wait, seconds: 1}
  - {do: write, data: hi}
  expect: {status: 504, body: request timeout, later_writes: refused}
