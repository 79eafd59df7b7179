"""An Ingress whose class does not exist is reported as not served."""

from typing import Any

from ingressctl.core.compat.differences import Compat
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.simulate import engine
from tests import phases
from tests.unit.plan.checks.objects import Obj, config, obj, service, standard
from tests.unit.sources.kserve.inferenceservice import builders

SOURCES = {("serving.kserve.io", "InferenceService"): phases.reconcile_routes}


def ingress_ready(compat: str, *classes: str) -> dict[str, Any]:
    """The condition of a service whose configured class is nginx."""
    known: list[Obj] = [obj("networking.k8s.io/v1", "IngressClass", name, "") for name in classes]
    world = Snapshot.of([config(), service(), standard(), *known])
    settings = Settings(compat=Compat.parse(compat))
    done = engine.run(world, settings, now=builders.NOW, sources=SOURCES)
    status = done.steps[-1].outcome.status
    assert status is not None
    assert done.snapshot.list(("networking.k8s.io", "Ingress"))
    return next(item for item in status["conditions"] if item["type"] == "IngressReady")


def test_ready_while_the_class_exists_or_none_is_known() -> None:
    assert ingress_ready("better", "nginx", "traefik")["status"] == "True"
    assert ingress_ready("better")["status"] == "True"


def test_not_ready_while_only_other_classes_exist() -> None:
    condition = ingress_ready("better", "traefik")
    assert condition["status"] == "False"
    assert condition["reason"] == "IngressClassNotFound"
    assert "nginx" in condition["message"]


def test_kserve_takes_it_for_served() -> None:
    assert ingress_ready("kserve", "traefik")["status"] == "True"
