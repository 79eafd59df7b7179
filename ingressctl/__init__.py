"""A traffic-routing control plane for model serving on Kubernetes.

Imports point down this list of layers, which import-linter enforces. `plan` and the layers below it
do no I/O.

- `cli`: commands, input loading and output formats.
- `cluster`, `proxy`, `dataplane`: the Kubernetes client, controller and webhook server; the xDS
  server and local Envoy; the HTTP stack, graph router and activator.
- `plan`: what the CLI does offline, such as manifests, simulation, previews, tracing and checks.
- `reconcile`: what the controller and the simulation both run, such as the pipeline, diffs, write
  plans, admission and the mass-change guard.
- `sources`, `providers`: a reconciler per resource kind; a translator per gateway.
- `extensions`, `rollouts`: what an extension shares between sources and providers; the rollout
  engine.
- `core`: the route model, route table, object store and interfaces.
- `finding_codes`: the number, message and explanation of each finding.
- `api`: resource types, defaulting, validation and data formats.
"""

__version__ = "0.15.0"
