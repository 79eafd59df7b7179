"""Differences from Knative Serving's controller and autoscaler."""

from ingressctl.api.switches import Switch
from ingressctl.core.compat.difference_tables.difference import Difference

DIFFERENCES = (
    Difference(
        (Switch.SKS_MISSING_ENDPOINTS,),
        "A ServerlessService reports the activator as in the path even if none is ready, and fails "
        "while the Endpoints of the activator or of its private Service do not exist.",
        "Missing Endpoints count as empty, and ActivatorEndpointsPopulated is False without a "
        "ready activator.",
        "Otherwise a revision scales to zero with nothing to receive its requests.",
    ),
    Difference(
        (Switch.KEEP_LATEST_REVISION,),
        "The garbage collector may delete the latest revision if it is not ready and not routed.",
        "The latest revision is never collected.",
        "Its Configuration creates it again, with new pods, without end.",
    ),
    Difference(
        (Switch.HPA_FRACTIONAL_TARGET,),
        "With the HPA class, a target for memory or a custom metric loses its fraction.",
        "The fraction is kept.",
        "A target of 0.5 becomes 0, which Kubernetes rejects.",
    ),
    Difference(
        (Switch.ACTIVATOR_LEAST_BUSY,),
        "With a containerConcurrency of up to 3, the activator fills one pod before it uses the "
        "next. Above that it uses round robin, and without a limit the better of two random pods.",
        "Each request goes to the pod with the fewest running requests.",
        "Requests should not share a GPU while another one is idle.",
    ),
    Difference(
        (Switch.HIDE_PRIVATE_TAGS,),
        "The Knative-Serving-Tag header selects a cluster-local tag on a Route's public host.",
        "The header selects such a tag only on cluster-local hosts.",
        "Anyone can send that header to a public gateway.",
    ),
    Difference(
        (Switch.OMIT_DOMAIN_FINALIZER,),
        "Every DomainMapping has a finalizer, which deletes its automatic ClusterDomainClaim.",
        "DomainMappings have no finalizer. An automatic claim is labeled, and deleted once its "
        "DomainMapping is gone.",
        "Without a running controller, a finalizer keeps the namespace from being deleted.",
    ),
    Difference(
        (Switch.KEEP_UNAUTHORIZED_TAG,),
        "A Revision fails with ContainerMissing if its registry denies the controller access.",
        "If no pull Secret applies to the image, the Revision uses the tag and gets a Warning "
        "Event.",
        "Nodes often pull with cloud credentials that the controller does not have.",
    ),
)
