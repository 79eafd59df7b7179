"""The pods of transformer and explainer: no runtime, a few arguments of KServe's.

spec/kserve-workloads.md 7. They always talk to the stable predictor.
"""

from __future__ import annotations

from collections.abc import Mapping

from ingressctl.api.inferenceservices import Component, InferenceService
from ingressctl.api.refs import Raw
from ingressctl.sources.kserve.components import art, pods
from ingressctl.sources.kserve.components.pods import ISVC_NAME, MAIN, Pod
from ingressctl.sources.kserve.components.scope import Scope


def pod(component: str, raw: Raw, typed: Component, scope: Scope) -> Pod:
    """The pod of that component. Raises configmaps.ConfigFault."""
    service, reads = scope.service, scope.reads
    containers = tuple(raw.get("containers") or ()) or ({},)
    wanted = _arguments(typed, service, scope.draft.former or service.object_name("predictor"))
    if raw.get("art"):
        first = art.container(raw["art"], wanted, reads=reads)
    else:
        always = component == "explainer" and not reads.differs("W13")
        first = _with_arguments(containers[0], wanted, port_always=always)
    first["name"] = MAIN
    if component == "transformer":
        first = dict(pods.with_variable(first, ISVC_NAME, service.name))
    return Pod((first, *containers[1:]), pods.fields_of(raw))


def _with_arguments(
    container: Raw, wanted: Mapping[str, str], *, port_always: bool
) -> dict[str, object]:
    args = list(container.get("args") or ())
    for name, value in wanted.items():
        if (port_always and name == "--http_port") or not pods.has_argument(args, name):
            args += [name, value]
    return {**container, "args": args}


def _arguments(typed: Component, service: InferenceService, predictor: str) -> Mapping[str, str]:
    wanted = {
        "--model_name": service.name,
        "--predictor_host": f"{predictor}.{service.namespace}",
        "--http_port": "8080",
    }
    if typed.containerConcurrency:
        wanted["--workers"] = str(typed.containerConcurrency)
    return wanted
