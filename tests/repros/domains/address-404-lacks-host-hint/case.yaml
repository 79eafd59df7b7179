report: tried as a new user would
kind: missing-hint
args: [explain, 'http://192.0.2.10/v1/models/iris:predict', -X, POST, -f, input.yaml, --against, none, --setup, kserve]
today: N hosts are served, but none is similar.
right: For an IP address or localhost, the help says to send a Host header, and names the host of the model in the path.
exit: 0
contains: ['Host: iris\.demo\.example\.com']
lacks: []
