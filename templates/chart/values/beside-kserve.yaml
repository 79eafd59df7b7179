# A cluster where KServe manages the workloads. Its configuration selects among the providers.
providers: [istio, gateway_api, ingress]
beside: kserve
write: [routes]
