"""Lines as Istio's proxy exports them."""

OUTCOMES = [
    ({"grpc": "0"}, ""),
    ({"grpc": "2"}, "errors"),
    ({"grpc": "13"}, "errors"),
    ({"grpc": "99"}, "errors"),
    ({"grpc": "3"}, "client_errors"),
    ({"grpc": "2", "flags": "DR"}, ""),
    ({"grpc": "14", "code": 503}, "errors"),
    ({"grpc": "12", "code": 404}, "client_errors"),
    ({"grpc": "", "code": 0, "flags": "DC"}, "errors"),
    ({"grpc": ""}, "uncoded"),
    ({"code": ""}, "uncoded"),
    ({"code": "5xx"}, "errors"),
]
"""Arguments of `istio`, and the counter that such a response adds to."""


def istio(
    metric,
    value,
    code=200,
    flags="-",
    reporter="source",
    host="a.ns.svc.cluster.local",
    le="",
    grpc=None,
):
    labels = (
        f'response_code="{code}",reporter="{reporter}",source_workload="gateway",'
        f'destination_service="{host}",destination_service_name="b",response_flags="{flags}",'
        f'request_protocol="{"http" if grpc is None else "grpc"}",'
        f'grpc_response_status="{grpc or ""}"'
    )
    bound = f',le="{le}"' if le else ""
    return f"istio_{metric}{{{labels}{bound}}} {value}\n"
