args: [explain, 'http://hello.example.org/', -f, input.yaml, --against, none, --setup, kserve]
right: With this flag, the request goes straight to the revision and keeps its host.
exit: 0
contains: [100 %\s+hello-00001]
lacks: [hello\.example\.org -> hello\.ml, at knative-serving/knative-local-gateway]
