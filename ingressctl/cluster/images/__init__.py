"""Resolve image tags to digests by asking container registries.

Credentials go only to the matching registry and its token service. If the registry rejects them,
the Revision fails. The CLI and dry runs never contact a registry.

A registry with a private address or a name ending in `.local` or `.svc` may use plain HTTP, but
credentials are sent over plain HTTP only to a loopback address. Link-local addresses are never
contacted, and a public registry cannot send the controller to a private address. Behind a proxy,
the controller uses its own DNS to decide whether an address is private. An allowed registry may
redirect to hosts that are not in the list.
"""
