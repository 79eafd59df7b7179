"""Add configured TLS certificates and annotations to generated Ingresses.

`ingressTLSSecretName` and `ingressAnnotations` apply to every object, but the object's own
annotations take precedence. TLS_ANNOTATION overrides the Secret, and "" disables TLS.
"""

from ingressctl.api.kserve.config.configmaps import IngressConfig
from ingressctl.api.kserve.inferenceservices import TLS_ANNOTATION
from ingressctl.api.records import replace
from ingressctl.core.model import Route, Tls
from ingressctl.sources.kserve.common.routable import RoutableObject


def add(
    routes: tuple[Route, ...], served: RoutableObject, ingress: IngressConfig
) -> tuple[Route, ...]:
    """Return the routes of one Ingress with annotations and TLS settings added."""
    annotated = tuple(_add_annotations(route, ingress) for route in routes)
    secret = served.annotations.get(TLS_ANNOTATION, ingress.ingressTLSSecretName)
    if not secret or not annotated:
        return annotated
    names = dict.fromkeys(host.name for route in annotated for host in route.hosts())
    return (replace(annotated[0], tls=(Tls(tuple(names), secret),)), *annotated[1:])


def _add_annotations(route: Route, ingress: IngressConfig) -> Route:
    annotations = {**ingress.ingressAnnotations, **dict(route.annotations)}
    return replace(route, annotations=tuple(sorted(annotations.items())))
