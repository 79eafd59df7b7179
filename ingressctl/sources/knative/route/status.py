"""The URLs and the traffic list in a Route's status."""

from collections.abc import Iterable, Mapping, Sequence

from ingressctl.api.refs import Raw
from ingressctl.sources.knative.common.certificates import Certificate
from ingressctl.sources.knative.common.resolution import TrafficTarget
from ingressctl.sources.knative.route.hosts import Hosts
from ingressctl.sources.knative.route.rollout import Rollout


def build_url(hosts: Hosts, public_scheme: str, certificates: Sequence[Certificate] = ()) -> str:
    """Return the URL of a Route or tag."""
    if not hosts.public:
        return build_address(hosts, certificates)
    schemes = (
        certificate.scheme for certificate in certificates if hosts.public in certificate.hosts
    )
    return f"{next(schemes, public_scheme)}://{hosts.public}"


def keep_url(stored: str | None, hosts: Hosts, public_scheme: str) -> str:
    """Return the URL of a Route whose KIngress stays as it is, and so still serves any TLS."""
    secure = f"https://{hosts.public or hosts.local[0]}"
    return secure if stored == secure else build_url(hosts, public_scheme)


def build_address(hosts: Hosts, certificates: Sequence[Certificate] = ()) -> str:
    """Return the cluster-local URL of a Route or tag."""
    has_tls = any(
        certificate.is_ready and hosts.local[0] in certificate.hosts for certificate in certificates
    )
    return f"{'https' if has_tls else 'http'}://{hosts.local[0]}"


def build_traffic(
    targets: Iterable[TrafficTarget], rollout: Rollout, urls: Mapping[str, str]
) -> list[Raw]:
    """Return `status.traffic`. During a rollout, a tagged target shows the split of its tag."""
    current = rollout if rollout.is_in_progress else Rollout()
    return [
        {
            "revisionName": share.revision_name,
            "latestRevision": target.is_latest,
            "percent": share.percent,
            **({"tag": target.tag, "url": urls[target.tag]} if target.tag else {}),
        }
        for target in targets
        for share in current.list_shares(target.tag, target)
    ]
