"""Find out why a Revision's pod is not ready."""

from collections.abc import Iterator
from typing import Literal, NamedTuple

from ingressctl.api.refs import Raw
from ingressctl.core.status import conditions
from ingressctl.sources.knative.revision import queue_proxy

MAX_MESSAGE_LENGTH = 4096

_STATUS_FIELDS = ("initContainerStatuses", "containerStatuses")
_STARTING = ("ContainerCreating", "PodInitializing")


class Failure(NamedTuple):
    """One reason why a pod is not ready.

    A "stuck" pod may still recover, so it counts only after the progress deadline.
    """

    kind: Literal["unschedulable", "exited", "stuck"]
    reason: str
    message: str


def list_failures(pod: Raw) -> Iterator[Failure]:
    """Yield a pod's failures, the most specific first."""
    status = pod.get("status") or {}
    scheduled = conditions.get_condition(status, "PodScheduled")
    if scheduled.get("status") == "False":
        yield Failure(
            "unschedulable", scheduled.get("reason") or "", scheduled.get("message") or ""
        )
    for field in _STATUS_FIELDS:
        for container in status.get(field) or ():
            is_user = field == "containerStatuses" and container.get("name") != queue_proxy.NAME
            if failure := _find_container_failure(container, is_user=is_user):
                yield failure


def _find_container_failure(container: Raw, *, is_user: bool) -> Failure | None:
    current = container.get("state") or {}
    if not is_user and (current.get("terminated") or {}).get("exitCode") == 0:
        return None
    if terminated := (container.get("lastState") or {}).get("terminated"):
        subject = "Container" if is_user else f"Container {container.get('name')}"
        reason = f"ExitCode{terminated.get('exitCode') or 0}"
        message = f"{subject} failed with: {_describe_exit(terminated)}"
        return Failure("exited" if is_user else "stuck", reason, message)
    waiting = current.get("waiting")
    if waiting and waiting.get("reason") not in _STARTING:
        return Failure("stuck", waiting.get("reason") or "", waiting.get("message") or "")
    return None


def _describe_exit(terminated: Raw) -> str:
    if terminated.get("reason") == "OOMKilled":
        return "out of memory; raise the container's memory limit"
    if message := str(terminated.get("message") or "").strip():
        return message[-MAX_MESSAGE_LENGTH:]
    code = terminated.get("exitCode")
    return f"exit code {code}" if code else "container exited with no error"
