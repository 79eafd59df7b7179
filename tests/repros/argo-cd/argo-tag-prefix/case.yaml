args: [explain, 'http://iris-demo.example.com/v1/models/iris', -f, input, -R, --against, none, --setup, kserve]
right: tagPrefix only selects a Git tag, so the folder is read as without it.
exit: 0
contains: [100 %\s+iris-predictor]
lacks: [not supported]
