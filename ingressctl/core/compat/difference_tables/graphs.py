"""Differences from KServe in InferenceGraphs and their router."""

from ingressctl.api.switches import Switch
from ingressctl.core.compat.difference_tables.difference import Difference

DIFFERENCES = (
    Difference(
        (Switch.GRAPH_REJECT_CYCLES,),
        "A cyclic graph is accepted; its first request never ends or crashes the router.",
        "Cycles, including those across graphs, are rejected at admission and router start-up. "
        "Depth and call count are limited.",
        "A graph must not be able to crash its router.",
    ),
    Difference(
        (Switch.ROUTER_EMPTY_HEADER_LIST,),
        "An empty header list propagates every header to every step.",
        "Empty entries are ignored, so an empty list propagates no headers.",
        "Tokens and cookies must not leak to models.",
    ),
    Difference(
        (Switch.ROUTER_REJECT_PARTIAL_BODY,),
        "A body truncated by the read timeout is sent to the models.",
        "An incomplete body gets a 408, and no step is called.",
        "A model must not process truncated input.",
    ),
    Difference(
        (Switch.GRAPH_REQUEST_DEADLINE, "F19"),
        "The graph's timeout never reaches the router, and exceeding serverWrite closes the "
        "connection.",
        "spec.timeout is the request deadline in the route and the router, in both modes. "
        "Exceeding it returns 504 with an error body.",
        "The client learns what happened, and the running step is cancelled.",
    ),
    Difference(
        (Switch.ROUTER_CANCEL_ON_DISCONNECT,),
        "Steps keep running after the client disconnects.",
        "A client disconnect cancels the running step and skips the rest.",
        "Abandoned requests add load when the system is already slow.",
    ),
    Difference(
        (Switch.ROUTER_TOLERATE_SOFT_ERRORS, "F72"),
        "Soft tolerates only error statuses. An unreachable step, or an Ensemble response that is"
        " not a JSON object, fails the request with 500.",
        "An unreachable step counts as a 502 from that step, but its error is never sent to the "
        "next step. An Ensemble accepts any JSON, an empty body as null, and text as a string.",
        "A Soft dependency must not fail the whole graph.",
    ),
    Difference(
        (Switch.ROUTER_ACCURATE_STATUS, "F75"),
        "An unreachable step, a timeout and an unmatched nested Switch all return 500. A failed "
        "step before an unmet condition returns 200.",
        "The router returns 502 for an unreachable step, 504 for a timeout, 404 for no match, and"
        " otherwise the status of the step whose body it returns.",
        "Clients need the status to decide whether to retry.",
    ),
    Difference(
        (Switch.GRAPH_REJECT_FIRST_CONDITION,),
        "A condition on the first step of a Sequence is accepted and always returns 500.",
        "A condition on the first step of a Sequence is rejected at admission and router start-up.",
        "There is no previous response to evaluate.",
    ),
    Difference(
        (Switch.ROUTER_LOSSLESS_MAPPING, "F20"),
        "Mapping predictions to instances drops other fields, rounds large integers and ignores "
        "the key's case.",
        "Only the predictions key is renamed; other fields and raw values are preserved.",
        "The next step must receive the data unchanged.",
    ),
    Difference(
        (Switch.ROUTER_VERBATIM_ENSEMBLE,),
        "An Ensemble re-encodes responses, which rounds large integers, sorts keys and escapes "
        "characters.",
        "An Ensemble embeds each response byte for byte.",
        "This is exact and faster.",
    ),
    Difference(
        (Switch.GRAPH_VALIDATE_STEP_DATA,),
        "Any unknown value of data, such as $response.predictions, is treated as $request.",
        "Values of data other than $request and $response are rejected at admission and router "
        "start-up.",
        "The step would receive the wrong input.",
    ),
    Difference(
        (Switch.ROUTER_EXACT_HEADER_MATCH, "F17"),
        "Header patterns match any substring of Go's canonical header name, are case-sensitive "
        "and are split at commas.",
        "A pattern matches the whole header name, ignoring case. The list can be JSON.",
        "Authorization must not match Proxy-Authorization, and x-b3-.* should match.",
    ),
    Difference(
        (Switch.ROUTER_CONTENT_HEADERS,),
        "Content-Type and Content-Encoding are dropped. If Accept-Encoding is propagated, the "
        "client receives unlabelled gzip.",
        "Headers that describe the body are forwarded in both directions. Accept-Encoding is "
        "never forwarded.",
        "Binary tensors and compressed bodies need these headers.",
    ),
    Difference(
        (Switch.ROUTER_RELATIVE_WEIGHTS,),
        "A missing Splitter weight breaks the request, and weights below 100 in total cause "
        "random 500s.",
        "Weights are relative to their sum. A missing weight or a sum of 0 is rejected at "
        "start-up.",
        "Every request must select a step.",
    ),
    Difference(
        (Switch.ROUTER_POST_ONLY,),
        "Every method and path runs the graph, including GET /metrics.",
        "Methods other than POST get a 405. The router serves probes and metrics itself.",
        "A metrics scrape must not call models.",
    ),
    Difference(
        (Switch.ROUTER_PROPAGATE_TRACES,),
        "Trace context and request IDs are dropped unless a pattern matches them.",
        "Trace context and request IDs are propagated, with a new span for each call.",
        "A request can be traced through the graph.",
    ),
    Difference(
        (Switch.ROUTER_RETURN_REDIRECTS,),
        "The router follows redirects from model servers, turning a 302 into a GET without a body.",
        "A redirect is returned as the step's response, with its Location.",
        "A model server must not choose which hosts the router calls.",
    ),
    Difference(
        (Switch.ROUTER_LIMIT_BODY_SIZE,),
        "Request bodies have no size limit.",
        "A body over the limit set by the graph or a flag gets a 413.",
        "One request must not exhaust the router's memory.",
    ),
    Difference(
        (Switch.ROUTER_SHORTER_DRAIN,),
        "After SIGTERM the router accepts requests for 30 s, the pod's whole grace period.",
        "After SIGTERM the router accepts requests for 20 s (configurable), leaving time to "
        "finish them.",
        "The last accepted request must not be cut off.",
    ),
    Difference(
        (Switch.ROUTER_ACCEPT_DOUBLE_SLASH,),
        "A path with a double slash is redirected.",
        "A path with a double slash runs the graph.",
        "Clients follow the redirect with GET instead of POST.",
    ),
    Difference(
        (Switch.ROUTER_ENSEMBLE_FAIL_FAST, "F71"),
        "A Hard failure in an Ensemble waits for earlier steps, and later steps keep running.",
        "A Hard failure in an Ensemble is returned immediately, and the other steps are cancelled.",
        "The other steps cannot change the result.",
    ),
    Difference(
        (Switch.GRAPH_UNIQUE_ENSEMBLE_KEYS,),
        "An Ensemble step whose name equals the index of an unnamed step loses its response.",
        "Colliding Ensemble keys are rejected at admission and router start-up.",
        "No response may be lost.",
    ),
    Difference(
        (Switch.ROUTER_DROP_HOP_BY_HOP, "F73"),
        "Hop-by-hop headers reach the steps if a pattern matches them.",
        "Hop-by-hop headers are never propagated.",
        "They describe the client's connection, not the step's.",
    ),
    Difference(
        (Switch.ROUTER_STREAM_RESPONSES, "F21"),
        "Responses are buffered, and their content type is guessed.",
        "The last step's response is streamed with its own content type.",
        "Language models stream tokens.",
    ),
    Difference(
        (Switch.ROUTER_REJECT_INVALID_JSON,),
        "A Switch returns 404 for a request that is not JSON.",
        "A Switch returns 400 for a request that is not JSON.",
        "The request is malformed; no route is missing.",
    ),
    Difference(
        (Switch.ROUTER_TYPED_COMPARISONS,),
        "A condition treats a word as 0 when comparing it with a number.",
        "Values of different types are never equal in a condition.",
        "A word must not match the number 0.",
    ),
    Difference(
        (Switch.GRAPH_SWITCH_DEFAULT,),
        "A Switch step with a missing or invalid condition is accepted and never selected.",
        "One Switch step without a condition is the default branch. Invalid conditions are "
        "rejected.",
        "Every step should be reachable.",
    ),
    Difference(
        (Switch.GRAPH_REQUIRE_STEPS,),
        "A node without steps is accepted and cannot produce a response.",
        "A node without steps is rejected at admission and router start-up.",
        "Every request needs a response.",
    ),
    Difference(
        (Switch.GRAPH_VALIDATE_WEIGHTS,),
        "Weights below 0 or above 100 are accepted if they add up to 100.",
        "Weights below 0 or above 100 are rejected at admission and router start-up.",
        "One step would receive all traffic.",
    ),
    Difference(
        (Switch.GRAPH_VALIDATE_URLS, "F65"),
        "An invalid step URL, or a service name without a URL, is accepted and returns 500.",
        "Step URLs must be http or https with a host. The router does not start with an "
        "unresolved service name. An edit waits until a new URL in its namespace can answer.",
        "Such steps can never be called.",
    ),
    Difference(
        (Switch.ROUTER_REQUIRE_ROOT,),
        "The router starts without a root node and returns 500 for every request.",
        "The router does not start without a root node.",
        "A pod that cannot serve must not become ready.",
    ),
    Difference(
        (Switch.GRAPH_READY_REQUIRES_ROUTER, "F69"),
        "A Standard-mode graph is Ready regardless of its Deployment.",
        "A graph is Ready only while its Deployment is available.",
        "Ready should mean that requests succeed.",
    ),
    Difference(
        (Switch.GRAPH_CREATE_ROUTE, "F68"),
        "A Standard-mode graph publishes a URL but gets no route.",
        "The configured provider creates the graph's route, and the URL uses the configured "
        "scheme. A private graph publishes its in-cluster address.",
        "The status must not advertise a URL that is not served.",
    ),
    Difference(
        (Switch.GRAPH_PRUNE_AUTOSCALERS,),
        "A graph's autoscaler remains after the graph is stopped or its class changes.",
        "A graph's autoscaler is deleted when it is no longer needed.",
        "Two autoscalers would compete for the replica count.",
    ),
    Difference(
        (Switch.GRAPH_CONDITIONS,),
        "Graph errors produce no condition or Event; conditions are copied from the workload.",
        "GraphValid, ServicesResolved, RouterReady and RouteReady report problems, with an Event "
        "on each change.",
        "The user can see what to fix.",
    ),
    Difference(
        (Switch.GRAPH_KEEP_DEPLOYMENT_MODE,),
        "A graph's mode is never recorded, and changing it leaves the old mode's objects behind.",
        "A graph's mode is recorded once and kept. Objects of the other mode are deleted.",
        "Two routers with one name conflict.",
    ),
    Difference(
        (Switch.GRAPH_SERVICE_PROTOCOL,),
        "A step uses the named runtime's first protocol, ignoring the service's. gRPC gives a URL"
        " without a path.",
        "A step uses the service's protocol if the runtime supports it, and can set its own path."
        " gRPC is rejected.",
        "A step must use a protocol that its model serves.",
    ),
    Difference(
        (Switch.GRAPH_AUTOSCALING,),
        "The min-scale annotation is reset to 1, cpu uses the KPA class, KEDA gets no triggers, "
        "and rps, concurrency or memory without a target become 80% CPU.",
        "The min-scale annotation applies unless minReplicas is set, cpu and memory use the HPA "
        "class, KEDA gets triggers, and unsupported metrics are rejected.",
        "The graph scales as specified.",
    ),
    Difference(
        (Switch.GRAPH_FILTER_ANNOTATIONS,),
        "All of a graph's annotations reach its pods, including kubectl's last-applied annotation.",
        "A graph's annotations are filtered like those of an InferenceService.",
        "An apply that changes nothing must not restart pods.",
    ),
    Difference(
        (Switch.GRAPH_SERVICE_ANNOTATIONS,),
        "In Knative mode, a graph's annotations reach only the template of its Knative Service.",
        "They are also set on the Knative Service, from which they reach its routes.",
        "Tools such as external-dns read them from the routes.",
        adopted="0.22",
    ),
    Difference(
        (Switch.GRAPH_VALIDATE_NAME,),
        "Graph names that are too long for the app label are accepted.",
        "Graph names over 58 characters are rejected at admission.",
        "The API server would reject the graph's workloads.",
    ),
    Difference(
        (Switch.GRAPH_VALIDATE_REFERENCES, "F74"),
        "A step can refer to a missing node or an invalid service name.",
        "Missing nodes and invalid service names are rejected at admission and router start-up.",
        "A typo is caught before the first request.",
    ),
    Difference(
        (Switch.GRAPH_AUTOSCALER_DEFAULTS,),
        "In Knative mode, a missing config-autoscaler ConfigMap fails every reconcile.",
        "Without config-autoscaler, its default applies: an initial scale of zero is not allowed.",
        "Knative uses the same default.",
    ),
    Difference(
        (Switch.GRAPH_VALIDATE_NUMBERS,),
        "Negative numbers and maxReplicas below minReplicas are accepted.",
        "Negative numbers and maxReplicas below minReplicas are rejected at admission.",
        "Otherwise the error appears later, on the autoscaler.",
    ),
    Difference(
        (Switch.GRAPH_VALIDATE_ENUMS,),
        "With the minimal CRD, any router type, dependency or scale metric is accepted.",
        "Admission validates router types, dependencies and scale metrics.",
        "The router cannot run unknown values.",
    ),
    Difference(
        (Switch.GRAPH_WARNINGS,),
        "Unreachable nodes, ignored fields and always-true conditions are accepted silently.",
        "Unreachable nodes, ignored fields and always-true conditions produce warnings.",
        "They are usually mistakes.",
    ),
)
