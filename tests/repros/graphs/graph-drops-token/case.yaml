args: [explain, 'http://flow.ml.example.com/', -H, 'Authorization: Bearer TOKEN', -d, '{"instances":[[1]]}',
  -f, input.yaml, --against, none, --setup, kserve, -q, --exit-zero]
right: The router forwards no client header unless router.headers.propagate lists it, so each step gets
  403. The trace names the policy and that setting.
exit: 0
contains: [need-token, '(?i)propagat']
