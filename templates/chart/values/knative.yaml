# The network layer of Knative Serving, in place of Kourier. KServe is not needed.
providers: [envoy]
gateway:
  enabled: true
knative:
  ingressClasses: [kourier]
controllers: [kingress]
beside: ""
configNamespace: ""
