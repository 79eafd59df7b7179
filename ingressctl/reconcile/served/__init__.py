"""Decide which routes an object serves now, and under which restrictions. Start at `decision`.

A source returns the routes that it desires, and a `PrunePolicy` for the stored ones that must stay
because it is paused, unready or failing. `decision` merges the two, then applies `RESTRICTIONS` in
order, such as visibility, tenancy and access. They also apply to the routes that Envoy serves for a
Knative Service without a KIngress, and to those that the mass-change guard holds. The xDS server
receives final routes.

Privacy does not depend on a successful reconcile. `core.source.visibility` reads what is private
from the stored objects, and `exposure` finds the smallest change that closes each route. These
writes go first, even for a paused owner or without a configuration. An object without the label is
private too if it has a sign of privacy that nothing enforces (`core.source.privacy_signs`), or if
it is a graph that reaches something private (`extensions.graph_privacy`).

A new restriction needs one situation in the tests of restrictions that fails without it.
"""
