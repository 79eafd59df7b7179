"""Differences from Knative's networking adapters."""

from ingressctl.api.switches import Switch
from ingressctl.core.compat.difference_tables.difference import Difference

DIFFERENCES = (
    Difference(
        (Switch.ISTIO_PROBE_TLS_SERVERS,),
        "net-istio does not probe the HTTPS servers that it creates for a KIngress.",
        "Those servers are probed too.",
        "A KIngress must not be Ready before its HTTPS URL works.",
    ),
    Difference(
        (Switch.ISTIO_TRACK_SECRET_COPIES,),
        "Deleting a KIngress makes net-istio delete every copy of its Secrets, including those "
        "that others use. Copies of replaced Secrets are never deleted.",
        "A copy is deleted when the last Gateway stops using it.",
        "Deleting one service must not break HTTPS for another, or leave private keys behind.",
    ),
    Difference(
        (Switch.ISTIO_SKIP_UNBOUND_RULES,),
        "If config-istio has no local gateway, net-istio serves cluster-local rules on the public "
        "gateways.",
        "A rule is served only by the gateways of its visibility, and by the mesh.",
        "A cluster-local host must not be reachable from outside.",
    ),
    Difference(
        (Switch.ISTIO_PRUNE_GATEWAYS,),
        "net-istio keeps a KIngress's Gateway after its TLS entries or redirect are removed.",
        "Gateways that are no longer needed are deleted.",
        "A leftover Gateway keeps redirecting the hosts to HTTPS.",
    ),
    Difference(
        (Switch.ISTIO_SPARE_ACME_PATHS,),
        "With httpOption Redirected, net-istio also redirects ACME HTTP-01 challenges.",
        "Challenges are served over plain HTTP.",
        "The redirect leads nowhere until the first certificate has been issued.",
    ),
    Difference(
        (Switch.ISTIO_LOCAL_TLS_GATEWAY,),
        "net-istio puts cluster-local HTTPS servers on the pods of the public gateways.",
        "They are put on the pods of the local gateways.",
        "In-cluster clients connect to the local gateway, which may be a separate Deployment.",
    ),
    Difference(
        (Switch.ISTIO_VALIDATE_PRIVATE_KEY,),
        "net-istio copies a TLS Secret without checking its private key.",
        "A Secret with a missing, invalid or mismatched key sets a condition and is not copied.",
        "The last good certificate must keep serving.",
    ),
    Difference(
        (Switch.GATEWAY_API_HTTPS_REDIRECT,),
        "net-gateway-api ignores httpOption Redirected.",
        "Public hosts with an HTTPS listener redirect plain HTTP, except for ACME challenges.",
        "A host that must use HTTPS should not be served in plain text.",
    ),
    Difference(
        (Switch.GATEWAY_API_SYNC_LISTENERS,),
        "net-gateway-api adds a listener for only the last TLS host of a KIngress, and keeps it "
        "and its ReferenceGrant after the TLS entry is removed.",
        "Each TLS host gets a listener. Unused listeners and grants are removed.",
        "Tag hosts need HTTPS too, and a Gateway has room for only 64 listeners.",
    ),
    Difference(
        (Switch.GATEWAY_API_OMIT_EMPTY_FILTERS,),
        "net-gateway-api puts a header filter on every backendRef, even an empty one.",
        "A backendRef has a filter only if it sets headers.",
        "Some gateways reject empty filters, or any filter on a backendRef.",
    ),
    Difference(
        (Switch.GATEWAY_API_LABEL_GRANTS,),
        "For a TLS Secret in another namespace, net-gateway-api makes the KIngress the owner of a"
        " ReferenceGrant there.",
        "That grant is tracked by labels and deleted by the finalizer.",
        "The garbage collector deletes an object whose owner is in another namespace.",
    ),
    Difference(
        (Switch.CONTOUR_SAFE_RETRIES,),
        "net-contour retries twice, even after the backend has received the request.",
        "Only failed connections and refused streams are retried.",
        "One request must not run a prediction three times.",
    ),
    Difference(
        (Switch.CONTOUR_PROBE_PATH_BACKENDS,),
        "net-contour does not wait for the endpoints of a backend whose route has a path.",
        "It waits for all backends except ACME solvers.",
        "The first requests to a backend that Envoy has not loaded fail.",
    ),
    Difference(
        (Switch.CONTOUR_ANY_HTTP2_PORT,),
        "With system-internal-tls, net-contour uses HTTP/2 only if the first port is named http2.",
        "A port of that name counts in any position.",
        "gRPC must not depend on the order of a Service's ports.",
    ),
    Difference(
        (Switch.CONTOUR_SKIP_REJECTED_PROBE,),
        "With an extension service, net-contour waits for an endpoint probe that Contour rejects "
        "unless it has TLS.",
        "An endpoint probe that Contour would reject is skipped.",
        "A KIngress with external authorization must be able to become Ready.",
    ),
    Difference(
        (Switch.CONTOUR_SPARE_ACME_PATHS,),
        "With httpOption Redirected, net-contour also redirects ACME HTTP-01 challenges.",
        "Challenges are served over plain HTTP.",
        "A certificate must be renewable while HTTPS is broken.",
    ),
    Difference(
        (Switch.KOURIER_KEEP_SERVING,),
        "Kourier silently skips a KIngress while any backend has no ready endpoint, even one that "
        "gets 0% of the traffic.",
        "A change waits only for backends that get traffic, and a condition names them. A KIngress "
        "that is Ready stays served.",
        "One failed revision must not take down the other hosts of a Route after a restart.",
    ),
    Difference(
        (Switch.KOURIER_REQUIRE_SERVICE_PORT,),
        "Kourier sends traffic to port 80 of the pods if the Service has no such port.",
        "A condition names the missing port, and the previous routes stay active.",
        "Traffic must not go to a port that the Service does not expose.",
    ),
    Difference(
        (Switch.KOURIER_SELECTED_PORT_PROTOCOL,),
        "Kourier uses HTTP/2 if any port of the Service is named http2 or h2c.",
        "The name or appProtocol of the selected port decides.",
        "A Service can have an HTTP/1.1 port beside a gRPC port.",
    ),
    Difference(
        (Switch.KOURIER_PUBLIC_REDIRECT_ONLY,),
        "Kourier also redirects ACME challenges, and public hosts on its internal port, to HTTPS.",
        "Only the public port redirects, and never below /.well-known/acme-challenge/.",
        "Certificates must be renewable, and the internal port has no public certificates.",
    ),
    Difference(
        (Switch.KOURIER_ISOLATE_BAD_SECRET,),
        "Kourier applies no change to a KIngress whose TLS Secret is missing or invalid.",
        "The routes are applied, the last valid certificate is kept, and a condition says why.",
        "The ACME challenge that would replace the Secret needs its route.",
    ),
    Difference(
        (Switch.KINGRESS_EXCLUSIVE_HOSTS,),
        "Only Kourier rejects a KIngress whose host is taken. Other adapters write both routes.",
        "A host belongs to one KIngress of each class, or to a service of another namespace. "
        "Other KIngresses report DomainConflict, and cannot use it in spec.tls.",
        "Otherwise one namespace can take over the traffic of another.",
    ),
    Difference(
        (Switch.KINGRESS_CONDITIONS,),
        'A KIngress that cannot be served reports "Ingress reconciliation failed". One whose '
        "Service is deleted stays Ready. On Gateway API and Contour, HTTPS is probed only for "
        "hosts that redirect to it.",
        "Ready is False and names the missing Service, the bad Secret or the invalid setting. "
        "Every host with a certificate is probed over HTTPS.",
        "Knative copies this condition to the Service, where users look first.",
    ),
    Difference(
        (Switch.KINGRESS_HIDE_LOCAL_HOSTS,),
        "A cluster-local host in an ExternalIP rule of a KIngress is served by the public gateway, "
        "and such a rule can lead to a private service of another namespace.",
        "Such a host is served only inside the cluster, and such a rule is not served.",
        "Anyone can send that Host header to a public gateway.",
    ),
)
