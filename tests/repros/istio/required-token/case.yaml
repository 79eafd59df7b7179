args: [explain, -X, POST, 'http://iris-demo.example.com/v1/models/iris:predict', -f, input.yaml, --against, none, --setup, ingressctl]
right: The gateway answers 401 to a request without the token. A finding about the RequestAuthentication says so.
exit: 0
contains: ['\[IC\d+\][^\n]*RequestAuthentication kserve/sso[^\n]*(token|401)']
lacks: [IC1170]
