args: [explain, 'http://flow.ml.example.com/', -f, input.yaml, --against, none, --setup, kserve, --kserve-release,
  '0.14', -q, --exit-zero]
right: KServe labels a graph's pods with serving.kserve.io/kind only from 0.15 on. On 0.14 the policy
  selects nothing, and the graph is open.
exit: 0
contains: [flow-00001]
lacks: [fails with 403]
