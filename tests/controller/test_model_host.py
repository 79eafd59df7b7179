"""The mass-change guard protects the model host."""

from ingressctl.api.model_host import MODELS
from ingressctl.providers.envoy import names
from tests.apiserver import builders
from tests.apiserver.replica import eventually
from tests.controller.guarded_cluster import (
    NAMES,
    cluster,  # noqa: F401
)
from tests.controller.steps import SERVICE

HOST = "models.example.com"


async def test_a_removed_model_host_is_served_until_the_change_is_approved(cluster):  # noqa: F811
    def list_models():
        bindings = cluster.xds._resources.bindings.get((names.PUBLIC, HOST), ())
        return sorted(name for binding in bindings for name in binding.group.dispatch.names)

    def has_scripts():
        listener = cluster.xds._resources.resources[names.LISTENER, names.PUBLIC]
        return names.MODELS_FILTER.encode() in listener

    cluster.configure(modelHost=HOST)
    async with cluster.run("envoy"):
        await cluster.deploy(lambda name: builders.service(name, annotations={MODELS: name}))
    cluster.configure()
    async with cluster.run("envoy"):
        change_id = await cluster.held()
        await eventually("all models", lambda: list_models() == NAMES)
        assert has_scripts()

        cluster.server.patch(SERVICE, NAMES[0], {"metadata": {"annotations": {MODELS: None}}})
        await eventually("one model less", lambda: list_models() == NAMES[1:])
        cluster.approve(change_id)
        await eventually("no model host", lambda: not list_models() and not has_scripts())
