args: [check, -f, input.yaml, --against, none, --setup, beside, --fail-on, info, --exit-zero]
right: The HTTPRoute vanity names the stable predictor's Service, so scores.example.org sends the canary
  nothing instead of 50%. A finding names the route, as it would name a DomainMapping.
exit: 0
contains: ['\[IC\d+\].*(vanity|scores\.example\.org)']
