args: [explain, "http://prev-iris-predictor.demo.example.com/", -f, input.yaml, --against, base.yaml, --setup, rollouts]
right: As in the controller, the old revision stays stable during the pause, and prev leads to it.
exit: 0
contains: ['100 ?%\s+iris-predictor-00001']
lacks: []
