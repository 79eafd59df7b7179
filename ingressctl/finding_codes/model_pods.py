"""Findings IC747x: model pods under different releases of KServe and ingressctl."""

from ingressctl.finding_codes.definition import define

STORAGE_URI_REFUSED = define(
    "IC7470",
    "error",
    "storageUri is refused by a later KServe release",
    "{problem}",
    "{remedy}",
)
"""Cause: Since 0.22, KServe refuses an `http://` or `https://` model on a private address or on a
host that ends in `.svc`, `.cluster.local` or `.internal`. No setting allows it. A stored service
stays Ready while its pods run, but KServe applies no edit, and its storage initializer lets no new
pod start. KServe also refuses a URI that is not a valid URL, such as `oci://model:v1`.

Example: A model is at `http://files.storage.svc/iris`, and KServe is upgraded from 0.21 to 0.22.

Fix: Move the model before the upgrade. The endpoint of an `s3://` URI may be in the cluster. Give
an image its registry, as in `oci://docker.io/library/model:v1`.
"""

STORED_SPEC_REJECTED = define(
    "IC7471",
    "warning",
    "KServe rejects every update of a stored service",
    "{release} rejects every update: {text}",
    "{remedy}",
)
"""Cause: An earlier release of KServe admitted the service, and this one has a stricter rule for
KEDA. The service keeps running.

Example: A service has the autoscaler class `keda` but no `autoScaling`, and KServe is upgraded
to 0.21.

Fix: Follow the `help` line. An update that corrects the spec is accepted.
"""

PROBE_FOLLOWS_FIRST_ARGUMENT = define(
    "IC7472",
    "error",
    "readiness probe goes to an overridden port",
    "the pods of {name} never become ready: KServe probes the first --http_port, {probed}, but "
    "the server listens on the last, {listening}",
    "give the container a readinessProbe for port {listening}, or upgrade KServe",
)
"""Cause: KServe 0.21 passes the runtime's arguments before the service's, and aims the default
readiness probe at the first `--http_port`. Other releases probe the right port.

Example: A runtime has `--http_port=8080`, and the model has `--http_port=8085`.

Fix: Set a `readinessProbe`, such as `{tcpSocket: {port: 8085}}`, or keep the runtime's port.
"""

FORMER_TEMPLATE_KEPT = define(
    "IC7473",
    "info",
    "pods keep the template of an earlier controller",
    "{name} keeps the pod template of {writer}, so that its pods do not restart",
    "to update it now, change an annotation in the component's spec",
)
"""Cause: KServe or an earlier release of ingressctl wrote the template, and ingressctl would write
another one for the same spec. It does so with the next edit that changes the pods. Until then, they
lack what the earlier controller did not apply.

Example: A service has `spec.tracing`, which KServe 0.21 ignores, and ingressctl takes over.

Fix: None is needed.
"""
