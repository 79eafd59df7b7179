"""Lines as Istio's proxy exports them."""


def istio(
    metric, value, code=200, flags="-", reporter="source", host="a.ns.svc.cluster.local", le=""
):
    labels = (
        f'response_code="{code}",reporter="{reporter}",source_workload="gateway",'
        f'destination_service="{host}",destination_service_name="b",response_flags="{flags}",'
        'grpc_response_status=""'
    )
    bound = f',le="{le}"' if le else ""
    return f"istio_{metric}{{{labels}{bound}}} {value}\n"
