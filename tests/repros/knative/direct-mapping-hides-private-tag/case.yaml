args: [explain, 'http://hello.example.org/', -H, 'Knative-Serving-Tag: preview', -f, input.yaml, --against, none, --setup, ingressctl]
right: With domainmapping-direct-route-traffic, the mapping's KIngress copies the Route's cluster-local paths. Its host must treat the private tag as unknown,
  as a mapping with rewriteHost does.
exit: 0
contains: [100 %\s+hello-00001]
lacks: [100 %\s+hello-00002]
