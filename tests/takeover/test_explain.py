"""Run explain against the objects that KServe created."""

from pathlib import Path
from urllib.parse import urlsplit

from ingressctl.api.refs import Ref
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.table import Hop, Request
from ingressctl.plan.explain import tracer
from ingressctl.plan.explain.model import iter_leaves
from tests.cases import comparison

FOLDER = Path(__file__).parent / "kserve-standard-gateway-api"
ROUTE = ("gateway.networking.k8s.io", "HTTPRoute")
GATEWAY = "kserve/kserve-ingress-gateway"


def test_every_published_url_leads_to_its_own_service() -> None:
    """Each status URL is routed to backends that exist."""
    texts = [path.read_text() for path in sorted(FOLDER.glob("*.yaml"))]
    world = Snapshot.of(obj for text in texts for obj in comparison.parse_documents(text))
    reached = 0
    for service in world.list(("serving.kserve.io", "InferenceService")):
        status, meta = service.get("status") or {}, service["metadata"]
        host = urlsplit(status.get("url") or "").hostname or ""
        ready = {item["type"]: item["status"] for item in status.get("conditions") or ()}
        if ready.get("IngressReady") != "True" or not host or host.endswith(".svc.cluster.local"):
            continue
        request = Request("POST", host, f"/v1/models/{meta['name']}:predict")
        (attempt,) = tracer.explain(request, world, Settings()).attempts
        assert attempt.entry == GATEWAY
        if world.get(Ref(*ROUTE, meta["namespace"], meta["name"])) is None:
            assert attempt.status == 404  # KServe publishes URLs of private services, too
            continue
        assert isinstance(attempt.answer, Hop), f"{host}: {attempt.answer}"
        assert attempt.answer.headers["kserve-isvc-name"] == meta["name"]
        for leaf in iter_leaves(attempt):
            assert leaf.branch is not None
            assert not leaf.status, f"{host}: {leaf.branch.reason}"
            name, namespace = leaf.branch.backend.split(".")[:2]
            assert (name.startswith(meta["name"]), namespace) == (True, meta["namespace"])
        reached += 1
    assert reached > 20
