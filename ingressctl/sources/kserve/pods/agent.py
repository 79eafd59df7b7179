"""Add the agent sidecar, which logs and batches requests or pulls models at run time."""

import copy
import json
from collections.abc import Mapping
from typing import Any

from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.config.pod_config import (
    AgentConfig,
    BatcherConfig,
    LoggerConfig,
    LogStorage,
)
from ingressctl.api.refs import Raw, Ref, labels_of
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.sources.kserve.pods import credentials, editing, names
from ingressctl.sources.kserve.pods.context import PodContext, PodError
from ingressctl.sources.kserve.pods.editing import Container, PodSpec
from ingressctl.sources.kserve.pods.names import INTERNAL

PORT = 9081
SERVER_PORT = 8080


def add_agent(pod: Raw, context: PodContext) -> None:
    """Add the agent if the pod's annotations ask for it. Raises PodError."""
    spec = pod["spec"]
    pulls, batches, logs = (
        INTERNAL + feature in context.annotations for feature in ("agent", "batcher", "logger")
    )
    if not (pulls or batches or logs) or editing.find_named(spec["containers"], names.AGENT):
        return
    agent = _build_container(spec, context)
    if pulls:
        _add_puller(spec, agent, context)
    if batches:
        agent["args"] += _list_batcher_args(context)
    credentials.add_credentials(spec, agent, context)
    if logs:
        _add_logger(pod, agent, context)
    ports = _find_server(spec).get("ports") or [{"containerPort": SERVER_PORT}]
    agent["args"] += ["--component-port", str(ports[0]["containerPort"])]
    spec["containers"].append(agent)


def _find_server(spec: PodSpec) -> Container:
    """Return the container that the agent forwards requests to."""
    containers: list[Container] = spec["containers"]
    return (
        editing.find_named(containers, names.COLLOCATED)
        or editing.find_named(containers, names.MAIN)
        or containers[0]
    )


def _build_container(spec: PodSpec, context: PodContext) -> Container:
    config = context.load_config(AgentConfig)
    header = {"name": "K-Network-Probe", "value": "queue"}
    agent: Container = {
        "name": names.AGENT,
        "image": config.image,
        "args": [],
        "ports": [{"name": "agent-port", "containerPort": PORT, "protocol": "TCP"}],
        "resources": config.build_resources(),
        "readinessProbe": {
            "httpGet": {"path": "/", "port": PORT, "scheme": "HTTP", "httpHeaders": [header]}
        },
    }
    if security := spec["containers"][0].get("securityContext"):
        agent["securityContext"] = copy.deepcopy(security)
    if queue_proxy := editing.find_named(spec["containers"], names.QUEUE_PROXY):
        agent["env"] = copy.deepcopy(queue_proxy.get("env") or [])
        editing.set_env(queue_proxy, editing.build_env("USER_PORT", str(PORT)))
    elif probe := _serialize_probe(_find_server(spec).get("readinessProbe") or {}):
        agent["env"] = [editing.build_env("SERVING_READINESS_PROBE", probe)]
    return agent


_PROBE_FIELDS = (
    "httpGet tcpSocket path port host scheme httpHeaders name value initialDelaySeconds "
    "timeoutSeconds periodSeconds successThreshold failureThreshold"
).split()


def _serialize_probe(probe: Raw) -> str:
    """Return a probe as JSON in Kubernetes' field order, or "" if the agent cannot run it."""
    if "httpGet" not in probe and "tcpSocket" not in probe:
        return ""
    return json.dumps(_order_fields(probe), separators=(",", ":"))


def _order_fields(value: Any) -> Any:
    if isinstance(value, list):
        return [_order_fields(item) for item in value]
    if isinstance(value, Mapping):
        return {key: _order_fields(value[key]) for key in _PROBE_FIELDS if key in value}
    return value


def _list_flags(values: Mapping[str, str | None]) -> list[str]:
    """Return each flag followed by its value, omitting those whose value is None."""
    return [arg for flag, value in values.items() if value is not None for arg in (flag, value)]


def _add_puller(spec: PodSpec, agent: Container, context: PodContext) -> None:
    get = context.annotations.get
    paths = {
        "--config-dir": get(f"{INTERNAL}configMountPath"),
        "--model-dir": get(f"{INTERNAL}modelDir"),
    }
    agent["args"] += ["--enable-puller", *_list_flags(paths)]
    models = {"name": "model-dir", "emptyDir": {}}
    editing.mount(spec, [agent, editing.list_servers(spec)[0]], models, names.MODEL_PATH)
    if config_map := get(f"{INTERNAL}configVolumeName"):
        # The ConfigMap is created with the workload, so an older workload may have none.
        exists = context.fetch(CONFIG_MAP, [config_map])[0] is not None
        source = {"name": config_map} if exists else {"name": config_map, "optional": True}
        volume = {"name": "model-config", "configMap": source}
        editing.mount(spec, [agent], volume, names.CONFIG_PATH)


def _list_batcher_args(context: PodContext) -> list[str]:
    config = BatcherConfig()
    if context.reader.is_enabled(Switch.USE_BATCHER_DEFAULTS):
        config = context.load_config(BatcherConfig)
    get = context.annotations.get
    limits = {
        "--max-batchsize": get(f"{INTERNAL}batcher-max-batchsize", config.maxBatchSize or None),
        "--max-latency": get(f"{INTERNAL}batcher-max-latency", config.maxLatency or None),
    }
    return ["--enable-batcher", *_list_flags(limits)]


def _add_logger(pod: Raw, agent: Container, context: PodContext) -> None:
    config, labels, get = context.load_config(LoggerConfig), labels_of(pod), context.annotations.get
    store = _find_log_storage(labels, config, context)
    flags = {
        "--log-url": get(f"{INTERNAL}logger-sink-url", config.defaultUrl),
        "--source-uri": _add_pod_name(pod, agent, context),
        "--log-mode": get(f"{INTERNAL}logger-mode", "all"),
        "--inference-service": labels[names.SERVICE_LABEL],
        "--namespace": context.namespace,
        "--endpoint": labels.get("endpoint", ""),
        "--component": labels.get("component", ""),
        "--log-store-path": store.path or None if store else None,
        "--log-store-format": store.parameters.get("format") if store else None,
        "--metadata-headers": get(f"{INTERNAL}logger-metadata-headers"),
        "--metadata-annotations": _format_logged_annotations(context.annotations),
        "--logger-ca-cert-file": config.caCertFile or None,
        "--logger-tls-skip-verify": str(config.tlsSkipVerify).lower(),
    }
    agent["args"] += _list_flags(flags)
    if config.caBundle:
        source = {"name": config.caBundle, "optional": True}
        volume = {"name": "agent-ca-bundle", "configMap": source}
        editing.mount(pod["spec"], [agent], volume, "/etc/tls/logger", read_only=True)
    if store:
        credentials.add_credentials(pod["spec"], agent, context, account=store.serviceAccountName)


def _add_pod_name(pod: Raw, agent: Container, context: PodContext) -> str:
    """Return an argument for the pod's name, which is usually generated after admission."""
    name = str(pod["metadata"].get("name") or "")
    if name or not context.reader.is_enabled(Switch.LOG_POD_NAME):
        return name
    source = {"fieldRef": {"fieldPath": "metadata.name"}}
    editing.set_env(agent, {"name": "POD_NAME", "valueFrom": source})
    return "$(POD_NAME)"


def _format_logged_annotations(annotations: Mapping[str, str]) -> str | None:
    keys = annotations.get(f"{INTERNAL}logger-metadata-annotations")
    if keys is None:
        return None
    return ",".join(f"{key}={annotations[key]}" for key in keys.split(",") if key in annotations)


def _find_log_storage(
    labels: Mapping[str, str], config: LoggerConfig, context: PodContext
) -> LogStorage | None:
    """Return the component's logger.storage. The ConfigMap's applies if it has no logger."""
    ref = Ref(*inferenceservices.KIND, context.namespace, labels[names.SERVICE_LABEL])
    spec = (context.reader.get(ref) or {}).get("spec") or {}
    component = spec.get(labels.get("component"))
    own = component.get("logger") if isinstance(component, Mapping) else None
    if own and own.get("storage"):
        if not isinstance(own["storage"], Mapping):
            raise PodError(f"logger.storage of {ref} must be an object with a path")
        return configmaps.validate(LogStorage, own["storage"], key="logger.storage")
    return config.storage if (spec.get("predictor") or {}).get("logger") is None else None
