"""Compute the edits that `ingressctl canary` makes to a Knative Service.

A *target* is an entry of `spec.traffic`, and the *stable* target is the oldest one with traffic. If
that is pinned to a revision, `prev` means that revision. Otherwise `prev` means the last ready
revision before the current template.

- `set` adds a target that does not exist yet, and the stable one gets the remaining traffic. If
  `latest` has all traffic, `set latest=10` gives the other 90% to the previous revision.
- `promote` gives the canary 100%. Other targets stay at 0% if they have a tag, and are removed
  otherwise. While the newest revision is not ready, `latest` is refused.
- `abort` gives the canaries' traffic to the stable target. Targets whose revision has failed are
  removed, because they would block the change.
"""
