args: [explain, 'http://oak-lab.example.com/v1/models/oak:predict', -f, input.yaml, --against, none, --kserve-release, '0.21']
right: One of the two. KServe has merged a fix that splits only the predictor's rules. If the older behavior is predicted, the text says that 20% skip the transformer.
exit: 0
contains: [oak-transformer]
lacks: ['(?s)20 % +oak-blue-predictor.*this request never reaches a canary']
