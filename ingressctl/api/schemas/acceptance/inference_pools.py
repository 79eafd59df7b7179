"""The CRD of InferencePool v1. Releases after 1.5 no longer require a picker."""

from ingressctl.api.schemas.acceptance.schema import (
    TEXT,
    choice,
    integer,
    list_of,
    map_of,
    matching,
    reject_if,
    struct,
    text,
)

_PORT = struct("number", number=integer(1, 65535))
_LABEL_VALUE = matching(
    r"(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?",
    "label value",
    "use letters, digits, '-', '_' and '.'",
    63,
)
_PICKER = struct(
    "name",
    name=text(253),
    group=TEXT,
    kind=TEXT.defaulting_to("Service"),
    port=_PORT,
    failureMode=choice("FailOpen FailClose"),
).where(
    reject_if(
        lambda picker: picker["kind"] == "Service" and "port" not in picker,
        "names a Service without a port",
        "add port.number, which is 9002 for the stock pickers",
    )
)
_PORTS = list_of(_PORT, 8, least=1).where(
    reject_if(
        lambda ports: len({port["number"] for port in ports}) < len(ports),
        "repeats a port",
        "list each port once",
    )
)

POOL = struct(
    "spec",
    spec=struct(
        "selector targetPorts",
        selector=struct("matchLabels", matchLabels=map_of(_LABEL_VALUE, 64, least=1)),
        targetPorts=_PORTS,
        appProtocol=choice("http kubernetes.io/h2c"),
        endpointPickerRef=_PICKER,
    ),
)
