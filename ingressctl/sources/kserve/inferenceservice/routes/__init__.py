"""Build an InferenceService's routes in Standard and Knative mode.

To add a route feature:

1. Add its annotation, with a parser and a description, to `api/annotations/keys.py` and
   `registry.py`. Validation, spelling hints and the reference come from there.
2. Change the `Route` in `standard_routes` and `knative_routes`, and for graphs in
   `inferencegraph/route_builder.py`. Both modes take request headers from `patterns`.
   `common/public_access.py` is only for public hosts, because it skips a private route.
3. Add a value to try to `tools/settings/values.yaml`, its outcomes to `outcomes.yaml`, and a
   manifest that combines it with other features to `tools/contract/manifests.yaml`. Run ``python -m
   tools.contract``.
4. Add a field to `core/model.py`, and its values to `providers/contract/fields/catalog.py`. It
   needs a default, because clusters hold routes that earlier releases stored.
5. Add a capability outside the fixed sets of `core/provider.py`. In `core/lowering.py`, remove the
   field with a finding for a provider that lacks it. Add its row to `plan/doc_tables.py`, and its
   case to `providers/contract/cases.py`.
6. Translate it in `emit.py` of `providers/istio`, `gateway_api` and `contour`, and in
   `providers/envoy/routing/routes.py`. Declare the capability in each provider.

Stop after step 3 if the model can already express the feature. To set a request header, for
example, append a `SetHeaders` to the rule, which merges its header filters. In Knative mode, the
hosts of components and tags are Knative's routes, and miss the feature.

Check the result with ``ingressctl render -f FILE --against none --provider NAME`` for each
provider, add a test beside each emitter's, and run ``make docs``. A feature that changes where a
request goes also needs the providers' `read.py`, so that `explain` and `preview` see it, and a step
in the simulator.
"""
