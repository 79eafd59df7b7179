"""Recognize the values that the API server and Knative's webhook add to a workload.

A client that creates or replaces an object also owns its defaults, and so does the owner of an
atomic list. Ownership alone therefore cannot tell a default from a field that the user removed.
"""

from collections.abc import Mapping
from typing import Any

from ingressctl.api.refs import MAPPINGS, Kind, Raw, kind_of
from ingressctl.core.kinds import (
    DEPLOYMENT,
    HPA,
    KNATIVE_SERVICE,
    NETWORK_POLICY,
    SCALED_OBJECT,
    SERVICE,
)

Defaults = Mapping[str, tuple[Any, ...]]
"""The possible defaults by `field` or `parent.field`."""

_ANY: tuple[Any, ...] = ()
"""Any value counts as a default, because it is allocated, configurable or compared elsewhere."""

_USER_MAPS = frozenset({"annotations", "labels", "matchLabels", "nodeSelector", "volumeAttributes"})
"""Maps whose keys are not field names."""

_CONTAINER: Defaults = {
    "ports.protocol": ("TCP",),
    "periodSeconds": (10,),
    "successThreshold": (1,),
    "failureThreshold": (3,),
    "timeoutSeconds": (1,),
    "grpc.service": ("",),
    "divisor": ("0",),
}
_DEPLOYMENT: Defaults = {
    **_CONTAINER,
    "spec.replicas": _ANY,
    "spec.selector": _ANY,
    "spec.progressDeadlineSeconds": (600,),
    "spec.revisionHistoryLimit": (10,),
    "strategy.type": ("RollingUpdate",),
    "maxSurge": ("25%",),
    "maxUnavailable": ("25%",),
    "dnsPolicy": ("ClusterFirst",),
    "spec.restartPolicy": ("Always",),
    "schedulerName": ("default-scheduler",),
    "serviceAccount": _ANY,  # a copy of serviceAccountName
    "terminationGracePeriodSeconds": (30,),
    "terminationMessagePath": ("/dev/termination-log",),
    "terminationMessagePolicy": ("File",),
    "imagePullPolicy": ("Always", "IfNotPresent"),
    "image.pullPolicy": ("Always", "IfNotPresent"),
    "httpGet.path": ("/",),
    "httpGet.scheme": ("HTTP",),
    "fieldRef.apiVersion": ("v1",),
    "fileKeyRef.optional": (False,),
    "defaultMode": (0o644,),
    "expirationSeconds": (3600,),
    "hostPath.type": ("",),
    "volumeMode": ("Filesystem",),
    "iscsiInterface": ("default",),
    "rbd.pool": ("rbd",),
    "rbd.user": ("admin",),
    "rbd.keyring": ("/etc/ceph/keyring",),
    "azureDisk.cachingMode": ("ReadWrite",),
    "azureDisk.fsType": ("ext4",),
    "azureDisk.kind": ("Shared",),
    "azureDisk.readOnly": (False,),
}
_KNATIVE_SERVICE: Defaults = {
    **_CONTAINER,
    **{
        f"{side}.{resource}": _ANY
        for side in ("limits", "requests")
        for resource in ("cpu", "memory", "ephemeral-storage")
    },
    "spec.traffic": _ANY,
    "traffic.latestRevision": _ANY,
    "traffic.percent": (0,),
    "spec.timeoutSeconds": (300,),
    "containerConcurrency": (0,),
    "enableServiceLinks": (False,),
    "containers.name": _ANY,
    "initContainers.name": _ANY,
    "tcpSocket.port": (0,),
    "httpGet.port": (0,),
    "volumeMounts.readOnly": (True,),
    "allowPrivilegeEscalation": (False,),
    "runAsNonRoot": (True,),
    "seccompProfile.type": ("RuntimeDefault",),
    "capabilities.drop": (["ALL"],),
    "capabilities.add": (["NET_BIND_SERVICE"],),
}
_ALL_PODS = {"type": "Percent", "value": 100, "periodSeconds": 15}
_CPU = {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 80}}
_AUTOSCALER: Defaults = {
    "spec.metrics": ([{"type": "Resource", "resource": _CPU}],),
    "selectPolicy": ("Max",),
    "scaleUp.stabilizationWindowSeconds": (0,),
    "scaleUp.policies": ([{"type": "Pods", "value": 4, "periodSeconds": 15}, _ALL_PODS],),
    "scaleDown.policies": ([_ALL_PODS],),
}
_BY_KIND: Mapping[Kind, Defaults] = {
    DEPLOYMENT: _DEPLOYMENT,
    HPA: _AUTOSCALER,
    SCALED_OBJECT: {},
    KNATIVE_SERVICE: _KNATIVE_SERVICE,
}


_SERVICE: Defaults = {
    **dict.fromkeys(("clusterIP", "clusterIPs", "ipFamilies", "nodePort"), _ANY),
    **dict.fromkeys(("externalTrafficPolicy", "internalTrafficPolicy"), ("Cluster",)),
    "allocateLoadBalancerNodePorts": (True,),
    "healthCheckNodePort": _ANY,
    "ipFamilyPolicy": ("SingleStack",),
    "ports.protocol": ("TCP",),
    "sessionAffinity": ("None",),
    "spec.type": ("ClusterIP",),
}
OF_BUILT_IN_KINDS: Mapping[Kind, Defaults] = {
    DEPLOYMENT: _DEPLOYMENT,
    NETWORK_POLICY: {"ports.protocol": ("TCP",), "policyTypes": (["Ingress"],)},
    SERVICE: _SERVICE,
}
"""The defaults of the kinds that users write themselves, often in a Helm chart."""


def get_defaults(obj: Raw) -> Defaults | None:
    """Return the defaults of an object's spec, or None if they are not known."""
    return _BY_KIND.get(kind_of(obj))


def is_default(parent: str, name: str, value: Any, defaults: Defaults) -> bool:
    """Return whether a field would have this value, or an equivalent one, if it were unset."""
    if parent in _USER_MAPS:
        return False
    known = defaults.get(f"{parent}.{name}", defaults.get(name))
    if value is None or known == _ANY or value in (known or ()):
        return True
    if isinstance(value, MAPPINGS):
        return all(is_default(name, key, inner, defaults) for key, inner in value.items())
    return isinstance(value, (list, tuple)) and not value


def has_extra_values(name: str, stored: Any, desired: Any, defaults: Defaults) -> bool:
    """Return whether the field `name` stores anything but desired values and defaults."""
    if isinstance(stored, MAPPINGS):
        fields = desired if isinstance(desired, MAPPINGS) else {}
        for key, value in stored.items():
            desired_value = fields.get(key)
            if desired_value is None:
                if not is_default(name, key, value, defaults):
                    return True
            elif desired_value != value and has_extra_values(key, value, desired_value, defaults):
                return True
    elif isinstance(stored, (list, tuple)) and isinstance(desired, (list, tuple)):
        return len(stored) > len(desired) or any(
            has_extra_values(name, *pair, defaults) for pair in zip(stored, desired, strict=False)
        )
    return False


def omit_defaults(name: str, stored: Any, desired: Any, defaults: Defaults) -> Any:
    """Return the stored value of the field `name` without the defaults that `desired` omits."""
    if isinstance(stored, MAPPINGS) and isinstance(desired, MAPPINGS):
        return {
            key: omit_defaults(key, value, desired.get(key), defaults)
            for key, value in stored.items()
            if key in desired or not is_default(name, key, value, defaults)
        }
    if isinstance(stored, list) and isinstance(desired, list):
        paired = (
            omit_defaults(name, *pair, defaults) for pair in zip(stored, desired, strict=False)
        )
        return [*paired, *stored[len(desired) :]]
    return stored
