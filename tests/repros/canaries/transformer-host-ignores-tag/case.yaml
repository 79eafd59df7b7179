args: [explain, 'http://iris-transformer-demo.example.com/', -H, 'Knative-Serving-Tag: blue', -f, input.yaml,
  --against, none, --setup, beside, --provider, gateway_api]
right: The transformer's host refuses the tag too.
exit: 0
contains: [\b500\b]
lacks: [100 %\s+iris-predictor\.]
