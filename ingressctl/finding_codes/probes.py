"""Findings IC90xx: what the gateways answer to real requests."""

from ingressctl.finding_codes.definition import define

URL_DOES_NOT_ANSWER = define(
    "IC9001",
    "error",
    "published URL does not answer",
    "{url} does not answer at {address}: {observed}",
    "{cause}",
)
"""Cause: A request for a published URL got no response, the gateway's own 404, a server error or a
redirect that no route asks for. In a traffic split, one failing backend is enough.

Example: `status.url` starts with `https://`, but the gateway has no listener on port 443.

Fix: Remove the cause that the help line names. If the cluster's objects show none, read the model's
logs for a server error or a timeout, and otherwise the gateway's flags and logs.
"""

CERTIFICATE_NOT_TRUSTED = define(
    "IC9002",
    "error",
    "certificate fails verification",
    "{url} cannot be trusted at {address}: {reason}",
    "give the gateway a valid certificate for the host, or pass your own authority with --cacert",
)
"""Cause: The certificate that the gateway presents has expired, is for another host, or comes from
an authority that this machine does not trust.

Example: The gateway cannot read the TLS Secret, and presents its self-signed default certificate.

Fix: Correct the certificate or the reference to it. If your clients trust a private authority, pass
its certificate with `--cacert`.
"""

PRIVATE_HOST_ANSWERS = define(
    "IC9003",
    "error",
    "private host answers at a public gateway",
    "the private {url} is served at {address}: {observed}",
    "{cause}",
)
"""Cause: A public gateway routes an in-cluster host, or a host of a service that is labeled
cluster-local. Any client can send such a Host header, whether or not DNS has the name.

Example: A route in the gateway's own configuration file still leads to a model that is now private.

Fix: Delete the route, or bind it to a cluster-local gateway.
"""

PROTECTED_HOST_ADMITS = define(
    "IC9004",
    "error",
    "protected host admits an anonymous request",
    "{url} admits a request without credentials at {address}, despite {guard}: {observed}",
    "{cause}",
)
"""Cause: An annotation or a policy demands credentials, but the gateway forwarded a request that
had none.

Example: An Ingress has `nginx.ingress.kubernetes.io/auth-type`, and its controller ignores it.

Fix: Make the gateway enforce the protection. Label the service cluster-local until it does.
"""

RESTRICTED_HOST_ADMITS = define(
    "IC9005",
    "warning",
    "restricted host admits this machine",
    "{url} admits this machine at {address}, although {guard} keeps some clients out",
    "if this machine is meant to be admitted, probe again from one that is not",
)
"""Cause: A policy limits the clients by something other than credentials, such as their address.
Either it allows the machine that ran `probe`, or it has no effect.

Example: An Ingress allows `10.0.0.0/8`, and the gateway sees the load balancer's address in place
of every client's.

Fix: Run `probe` from outside the allowed range. If it is still admitted, make the load balancer
pass on the client's address.
"""

UNEXPLAINED_REFUSAL = define(
    "IC9006",
    "warning",
    "refusal that no object explains",
    "{url} refuses an anonymous request at {address}, for no certain reason: {observed}",
    "{cause}",
)
"""Cause: The response was 401, 403 or a redirect to a login page, but no annotation or policy that
ingressctl reads asks for that. The protection may be in the gateway's flags, in a load balancer or
in the model server.

Example: ingress-nginx has `global-auth-url`, or a cloud load balancer has an identity-aware proxy.

Fix: Set up the same protection at a new gateway before it gets routes. If the model server itself
checks credentials, suppress this finding for the service.
"""

ADDRESSES_DIFFER = define(
    "IC9007",
    "error",
    "two addresses treat a host differently",
    "{url} is treated differently: {observed}",
    "make the gateways agree before clients or DNS records move between them",
)
"""Cause: Two addresses that should both serve a host differ in whether they answer, refuse or
redirect its requests. HTTP and HTTPS are compared separately.

Example: During a move, the old gateway redirects HTTP to HTTPS, and the new one serves it.

Fix: Give both gateways the same listeners, redirects and protections.
"""

DNS_LEADS_ELSEWHERE = define(
    "IC9008",
    "error",
    "DNS record leads to none of the host's gateways",
    "{host} {observed}, but its gateways are at {addresses}",
    "correct the DNS record; if it names a CDN or a proxy on purpose, pass --ignore IC9008",
)
"""Cause: With `probe --dns`, this machine's resolver returned no address of a gateway that serves
the host.

Example: The old gateway was removed after a move, and a wildcard record still has its address.

Fix: Point the record to one of the gateway's addresses.
"""

GATEWAY_NOT_CHECKED = define(
    "IC9009",
    "error",
    "gateway is not checked",
    "{address} is not checked: {reason}",
    "{remedy}",
)
"""Cause: The gateway has no external address, or this machine cannot reach it with the scheme of
its URLs. This is an error, so that a run which checked nothing does not pass.

Example: The gateway's Service has the type ClusterIP, or its load balancer is internal.

Fix: Run the `kubectl port-forward` command of the help line, and pass the local ports with
`--gateway`.
"""

URL_NOT_CHECKED = define(
    "IC9010",
    "warning",
    "URL is not checked",
    "not checked: {reason}",
    "{remedy}",
)
"""Cause: No request was sent, or its response proves nothing. A private host counts as closed only
at an address at which a public host answers, because a wrong address looks closed too.

Example: Every service at a gateway is private, or KEDA has scaled a model to zero.

Fix: Follow the help line, or accept that these URLs are unchecked.
"""

RESPONSE_CONTRADICTS_ROUTES = define(
    "IC9011",
    "warning",
    "response differs from the prediction",
    "{url} at {address}: expected {expected}, but observed {observed}",
    "trust the response, and look for the cause in the gateway's own configuration and logs",
)
"""Cause: The gateway did something other than what the cluster's objects describe.

Example: `explain --send` predicts a 404, but a route in the gateway's configuration file answers.

Fix: Look for configuration outside the objects that ingressctl reads. If you passed files, check
that they have been applied.
"""

MODEL_NOT_CONFIRMED = define(
    "IC9012",
    "warning",
    "answer is not from the expected model",
    "{url} answers at {address}, but not as its model would: {observed}",
    "{cause}",
)
"""Cause: The service has one of KServe's own runtimes, but the response does not confirm that its
model is ready. Or a tag's host or header does not select the tag's variant.

Example: Two routes have each other's backend, so both servers reply that the model does not exist.

Fix: Correct the route or its rewrite. If the model's own files rename it, as MLServer's
`model-settings.json` can, give the predictor that name in `MLSERVER_MODEL_NAME` or `--model_name`.
"""

BACKEND_FAILS = define(
    "IC9013",
    "warning",
    "request fails behind the gateway",
    "{url} has a route at {address}, but got {observed}",
    "check the request's body, then the model's pods and their logs, and the gateway's logs last",
)
"""Cause: The routes lead the request of `explain --send` to a backend, but it got a server error or
no response in time.

Example: KServe's model server responds with 500 to instances of the wrong shape.

Fix: Read the error text below the trace. A 502, 503 or 504 usually means that no pod answered.
"""

REQUESTS_FAIL_INTERMITTENTLY = define(
    "IC9014",
    "warning",
    "some requests fail",
    "{url} is unreliable at {address}: one attempt got {failure}, and the next {observed}",
    "probe again; if it recurs, check the pods and logs of the gateway and of the model",
)
"""Cause: A request failed, but the failure did not recur when `probe` repeated it. A 404 or 503 for
a URL's first request is not reported, because a gateway gives those while it loads a new route.

Example: One of the gateway's four pods resets every connection.

Fix: Look for a single broken pod of the load balancer, the gateway or the model. Suppress the
finding only if your clients retry.
"""

TRAFFIC_SPLIT_DIFFERS = define(
    "IC9015",
    "warning",
    "traffic is not split as the routes say",
    "{url} should be split into {expected}, but {total} requests to {address} got {observed}",
    "check that the gateway has loaded the weights, or probe again if they have just changed",
)
"""Cause: The responses show their variants, and the counts are too far from the routes' weights for
chance. A right split gives such counts in about one run of 10,000.

Example: The gateway has rejected the latest route, and still sends 90% to a canary that is at 10%.

Fix: Read the route's status and the gateway's logs. If you passed files, check that they have been
applied.
"""
