"""A source's statement of which of an object's hosts may be public."""

from ingressctl.api import service_hosts
from ingressctl.api.records import Record
from ingressctl.api.refs import Ref
from ingressctl.core.results.outcome import Finding, Patch

WITHHELD_REASON = "NotPublished"
"""The reason in the route condition of an object that is private without having the label."""


class Visibility(Record, kw_only=True):
    """The private parts of an object, read from stored objects alone.

    `reconcile.served` compares it with every stored route and child, whether or not the reconcile
    succeeds. It must therefore not depend on a valid spec or on a ConfigMap.
    """

    is_private: bool = False
    """Whether the object's own routes may have no public host at all."""
    reason: Finding | None = None
    """Why the object is private, unless it has the label."""
    public_hosts: frozenset[str] | None = None
    """The only hosts that may be public, in lowercase, or None if there is no such list."""
    private_hosts: frozenset[str] = frozenset()
    """The hosts of private components and tags, in lowercase."""
    private_backends: frozenset[str] = frozenset()
    """The names of the Services to which no rule of a public host may lead."""
    private_children: frozenset[Ref] = frozenset()
    """The Knative Services and Routes that need Knative's visibility label."""
    private_tags: frozenset[str] = frozenset()
    """The tags that no request header may select at a public host."""
    public_tag_targets: frozenset[str] = frozenset()
    """The rewritten hosts, as ``name.namespace``, that are known not to be a private tag's."""
    has_forwarded_requests: bool = False
    """Whether public requests arrive at the cluster-local hosts, which then hide those tags too."""
    withdrawals: tuple[Patch, ...] = ()
    """Patches that end public access through the object's stored KIngress or placeholders."""

    @property
    def restricts_routes(self) -> bool:
        """Whether any part of the object's own routes is private."""
        return self.is_private or self.has_private_parts

    @property
    def has_private_parts(self) -> bool:
        """Whether single hosts, backends or tags are private."""
        parts = self.private_hosts or self.private_backends or self.private_tags
        return self.public_hosts is not None or bool(parts)

    def may_lead_to_private_tag(self, rewritten_host: str) -> bool:
        """Return whether a rewritten Host may belong to a component with a private tag.

        Components share the names of tags, so the header alone does not identify one.
        """
        service = service_hosts.parse(rewritten_host)
        short = f"{service.name}.{service.namespace}"
        return not (rewritten_host.startswith(f"{short}.svc.") and short in self.public_tag_targets)

    def is_host_private(self, host: str) -> bool:
        """Return whether `public_hosts` or `private_hosts` keeps a host from public gateways."""
        if self.public_hosts is not None and host.lower() not in self.public_hosts:
            return True
        return host.lower() in self.private_hosts


PUBLIC = Visibility()
