args: [explain, 'http://iris-ml.example.com/', -f, input.yaml, --against, none, --setup, beside]
right: explain says that the gateway does not exist.
exit: 0
contains: ['(?i)IC5001|does not exist|not found|no such gateway']
lacks: []
