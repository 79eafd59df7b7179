# A cluster where KServe manages the workloads. Its configuration selects among the providers. Set
# knative.enabled to false if Knative is not installed.
providers: [istio, gateway_api, ingress]
beside: kserve
write: [routes]
