args: [explain, 'http://shop.example.org/', -H, 'Authorization: Bearer key', -f, input.yaml, --against, input.yaml, --knative-serving]
right: The second hop's sidecar applies the mesh's route to the mapped host, so the canary gets its share.
exit: 0
contains: ['20 %\s+iris-blue-predictor']
lacks: [IC3230]
