args: [explain, 'http://pipeline-ml.example.com/', -f, input.yaml, --against, none, --setup, kserve]
right: It names the graph, and says that KServe creates no route for it in Standard mode.
exit: 0
contains: ['(?i)InferenceGraph|IC7407']
lacks: []
