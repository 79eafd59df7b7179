# Cases that cannot be replayed against an API server, as SUITE/NAME: reason.
repository:
  kserve-ingress/defaulting-keeps-given-mode: &admission >-
    the case tests admission defaulting, and the replay cluster has no webhook
  kserve-ingress/defaulting-knative-default: *admission
  kserve-ingress/defaulting-modelmesh-default: *admission
# These exist only when INGRESSCTL_CASES is set.
upstream:
  kserve-ingress/defaulting-legacy-raw-annotation: *admission
  kserve-ingress/defaulting-legacy-serverless-annotation: *admission
  kserve-ingress/defaulting-standard-default: *admission
