"""A network that also enforces a repository's policies, without the product's evaluators."""

from contextlib import contextmanager

from ingressctl.api.refs import labels_of
from ingressctl.core.kinds import SERVICE
from tests.simulator.installations import PUBLIC_GATEWAY
from tests.simulator.network import Network

ACTIVATOR_NAMESPACE = "knative-serving"


class GuardedNetwork(Network):
    """A request that `has_key` also has a token. Knative may or may not bypass its activator."""

    def __init__(self, cluster, repository):
        super().__init__(cluster)
        self._repository = repository
        self._clients = ()
        """The namespaces from which the current hop of a request may be sent, if known."""

    @contextmanager
    def _send_from(self, *namespaces):
        earlier, self._clients = self._clients, namespaces
        yield
        self._clients = earlier

    def _enter_gateway(self, listener, message):
        needs_token = listener.entry == PUBLIC_GATEWAY and message.host in self._repository.logins
        if needs_token and not message.has_key:
            return message.fail(403, "no token")
        with self._send_from(listener.service.namespace):
            return super()._enter_gateway(listener, message)

    def _forward(self, split, message):
        target = getattr(split.target, "ref", None)
        if target and target.group_kind == SERVICE and split.port:
            spec = self._api.objects.get(target, {}).get("spec", {})
            ports = [port["port"] for port in spec.get("ports", ())]
            if ports and split.port not in ports and "externalName" not in spec:
                return message.fail(503, f"{target} has no port {split.port}")
        return super()._forward(split, message)

    def _enter_activator(self, namespace, revision, message):
        with self._send_from(ACTIVATOR_NAMESPACE, *self._clients):
            return super()._enter_activator(namespace, revision, message)

    def _run(self, program, deployment, message, pods=None):
        labels = labels_of(self._api.objects[deployment]["spec"]["template"])
        for policy in self._repository.network_policies:
            is_selected = labels.get("serving.kserve.io/inferenceservice") == policy.target
            is_admitted = policy.namespaces and set(self._clients) <= set(policy.namespaces)
            if is_selected and not is_admitted:
                return message.fail(504, f"a NetworkPolicy keeps {self._clients} from {deployment}")
        with self._send_from(deployment.namespace):
            return super()._run(program, deployment, message, pods)
