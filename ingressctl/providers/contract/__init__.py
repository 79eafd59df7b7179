"""The contract that every provider must meet, for its author to run with any test framework.

Call `verify(provider, case)` for each of `CASES`. No command imports this package.

Some cases test one capability, and some one field (`fields`). The *combined* cases have all the
routes of a real service, in either deployment mode, with transformers, explainers, tags, canaries,
paths and private hosts. `verify` emits the routes, merges the output with that of two other
services, reads the objects back and evaluates the requests. It requires all of this:

- If the provider declares the capabilities that the case needs, each request has the expected
  backends, weights, Host and path, and no loss is reported.
- If it lacks one, the results are the same, or it reports IC4001. A canary gets no request that the
  route does not give it.
- In a combined case, the results are the expected ones, or it reports a loss. The same is required
  of the routes without the capabilities that it lacks, so that only a limit of its own, such as
  `maxBackends`, excuses a difference. It is then checked only for privacy, and for backends that
  get more than their share.
- No gateway that serves public hosts serves a cluster-local name or its short forms.
- The same routes give the same output, and no list is in the order of a `set()`. Each object has a
  declared kind, an owner reference and a name that no other service's object has. `read` can
  evaluate it, also with its keys sorted. No method changes its arguments or an earlier result.
- If a rule is built with several header filters, the backend gets the headers that result from
  applying them in order.
- If several services share a host, each keeps its paths.
- If `readiness` depends on a condition such as `Ready` or `Accepted`, a route is ready if all its
  objects are accepted, whatever the status of other services. The contract writes conditions only
  to `status`, `status.parents` and `status.ingress`, so a `readiness` that reads another format, or
  always returns true, passes.

A provider need not report that it lacks `mirror` or `response-headers`, because ingressctl does so
before it builds the route. Nor need it report `mesh`, `retries-off`, `split-headers`,
`remove-headers` or `append-headers`, which no manifest can ask for.

Further rules apply to a provider that sets `resources`:

- `emit`: it translates or reports a general rule before a more specific one, two conditions on one
  header, and durations such as `1m30s`. No loss hides another. The route `a` with the suffix `b`
  and the route `a-b` get different names.
- `emit` and `read`: they work with any `reads.settings.cluster_domain`. `*.example.com` keeps its
  `*.` in a certificate's hosts, and matches `a.b.example.com` unless the `route_api` is `Ingress`
  or `HTTPProxy`.
- `merge`: it accepts an iterator, even an empty one, and keeps all findings.
- `read`: it accepts an iterator in any order and objects without an owner, and skips other API
  groups. Each rule's `source` is one of the objects.
- `readiness`: if it reads conditions, a route is not ready while an object is missing, or its
  condition is absent, not `True`, or has an outdated `observedGeneration`.

The bundled providers do not set it, and differ from the rules for `emit` as follows:

- `istio` keeps one condition per header. That has no effect, because the tag header cannot be
  `Cookie` or `Content-Type`, which other rules match.
- In `gateway_api`, the route `a` with the suffix `b` has the name of the route `a-b`. The second
  service gets no route, with IC2004 and IC5101.
- In `gateway_api`, `contour`, `ingress` and `openshift`, the most specific rule wins, whatever its
  position. ingressctl builds no rule that must hide a more specific one.
"""

from ingressctl.providers.contract.cases import CASES, Case
from ingressctl.providers.contract.verification import ContractError, verify

__all__ = ["CASES", "Case", "ContractError", "verify"]
