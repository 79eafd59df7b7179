"""The protocol that a Service's port has."""

from ingressctl.core.routing import service_protocols


def test_the_default_port_of_a_service_named_grpc_is_http():
    port = {"name": "grpc-demo-predictor", "port": 80, "targetPort": 8080}
    assert not service_protocols.is_h2(port, "grpc-demo-predictor")
    assert service_protocols.is_h2({**port, "name": "grpc"}, "grpc-demo-predictor")
