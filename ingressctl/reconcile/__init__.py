"""Reconcile one object and plan its writes, for the controller and the simulation. No I/O.

`pipeline.reconcile_one` runs the four `stages` (build, restrict, translate and sequence), and
compares their result with the stored objects in `diff`. The controller then lets `guard` hold back
a mass removal of hosts, and `writes` orders the changes so that no request is lost.

To change a service without failing a request, the controller writes objects that no manifest asks
for, or waits before it writes the ones that do. The user may edit the service again in any of these
*temporary states*. Two rules apply:

- A temporary write is never read back as the user's intent. For example, a removed tag stays at 0%
  for a few seconds. That must not look like a rollback, so compare what is stored with the manifest
  before recording it.
- A wait is not a failure. Ready stays True or becomes Unknown, and there is no Warning Event.

These are the states, each with what the controller writes or keeps. The simulator takes their names
from docs/development/architecture.md.

In both deployment modes:

- Starting model: the previous pods or revision serve, until the new ones are ready.
- Starting canary: the canary gets no traffic, until its pods are ready.
- Starting component: routes without a new transformer or explainer, until it is ready.
- Removed component: its workload and its Service, until no route or caller uses it.
- Router update: the Services that a graph's previous routers call, until all its routers are
  replaced.
- Rollout step: the step's weight in place of the manifest's, until its pause is over and its gates
  pass.
- Comparison: a ready canary at 0%, until its answers have been compared with the stable version's.
- Stopping: the workloads of a stopped service, until the gateways have dropped its routes.
- Former host: the previous host and URL, beside the new host, until the gateways serve the new one.
- Closing: Ready is Unknown after keys are added, until every gateway forwards to the second hop.
- Leaving the second hop: its routes at the second hop, after the keys are removed, until a minute
  after the last route was written.
- Staged route: inactive rules, on Envoy Gateway, until the gateway has loaded each step.

In Knative mode:

- Held split: the stable revision at 100%, and the latest at 0%, until the manifest's revision is
  the latest ready one.
- Removed tag: a second target for the latest revision, at 0%, until no route leads to the tag.
- Called tag: the same, until no graph calls the tag.
- Ended canary: the tag `prev` at 0%, until no route or graph leads to it.
- Saved revision: the template that was stable before a stop, until the resumed service is routed.
- Closing label: Knative's visibility label, in a patch of its own, until the whole Knative Service
  can be updated.
- Closed host: a kept route without the host of a private component or tag, until the whole route
  can be updated.

In Standard mode:

- Promoted canary: the canary and its share, in `status.canaryStatuses`, until the predictor runs
  its model.
- Former predictor: the predictor that a promotion by name replaces, until its successor has all its
  pods, and no caller uses it.
- Removed canary: its workload, without traffic, until no route or caller uses it.
- Held weight: a canary's earlier, lower weight, until its new pods are ready.
- Held template: a canary's earlier model, until the gateways serve its lower weight.
- Held replicas: the predictor's earlier size, until the gateways serve the canary's higher weight.
- Untested alias: the callers' previous address, and a mark on the new alias, until the local
  gateway has passed the probe.
- Port change: a Service that selects its port by name, until the old pods are gone.

The simulator does not reach a transformer that waits for its model, an alias whose callers have yet
to follow its move, a canary whose endpoints the second hop lacks, or Knative's probe rules.
"""
