args: [explain, 'http://outer-demo.example.com/', -H, 'Knative-Serving-Tag: blue', -f, input.yaml, --against,
  none, --setup, ingressctl, --provider, istio]
right: Both routers forward the tag, so the canary answers.
exit: 0
contains: [100 %\s+iris-blue-predictor]
lacks: ['%\s+iris-predictor\.']
