"""The known field names of LLMInferenceServices and their configs, in v1alpha1 and v1alpha2."""

from ingressctl.api.kinds import HTTP_ROUTE, INFERENCE_POOL
from ingressctl.api.schemas import route_fields, unknown_fields
from ingressctl.api.schemas.unknown_fields import POD_SPEC, build_tree

_NAME = build_tree("name")
_MODEL = "name uri criticality confidential"
_WORKLOAD = "annotations kvCacheOffloading labels replicas rolloutStrategy scaling"
_WORKLOAD_TREES = {
    "parallelism": build_tree("data dataLocal dataRPCPort expert pipeline tensor"),
    "template": POD_SPEC,
    "worker": POD_SPEC,
}
_POOL = build_tree(
    "appProtocol extensionRef selector targetPortNumber targetPorts",
    endpointPickerRef=route_fields.FIELD_TREES[INFERENCE_POOL]
    .children["spec"]
    .children["endpointPickerRef"],
)
_ROUTER = build_tree(
    gateway=build_tree(refs=build_tree("name namespace sectionName")),
    ingress=build_tree(refs=build_tree("name namespace")),
    route=build_tree(
        "group weight",
        http=build_tree(refs=_NAME, spec=route_fields.FIELD_TREES[HTTP_ROUTE].children["spec"]),
    ),
    scheduler=build_tree(
        "annotations labels replicas tokenizer",
        config=build_tree("inline ref"),
        pool=build_tree(ref=_NAME, spec=_POOL),
        template=POD_SPEC,
    ),
)
FIELD_TREE = unknown_fields.build_object_tree(
    build_tree(
        f"{_WORKLOAD} tracing",
        baseRefs=_NAME,
        model=build_tree(
            _MODEL,
            lora=build_tree(
                "maxAdapters maxCpuAdapters maxRank", adapters=build_tree(f"{_MODEL} lora")
            ),
        ),
        prefill=build_tree(_WORKLOAD, **_WORKLOAD_TREES),
        router=_ROUTER,
        storageInitializer=build_tree("enabled"),
        **_WORKLOAD_TREES,
    )
)
