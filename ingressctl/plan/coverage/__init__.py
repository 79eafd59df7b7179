"""Account for every change between a baseline and the input, so that silence can mean approval.

Each change is one of:

- Irrelevant: `relations` finds nothing that connects the object to a model's pods, Services, routes
  or gateways, or `field_rules` lists the field as one that cannot affect a request.
- Evaluated: `field_rules` lists the field as one that the checks or the traffic report read.
- Not checked: everything else, so a new kind or field is reported until it is added to the rules.

A change that is not checked is a gap. `objects` finds the gaps of objects, `unrendered` those of
files that yield no objects, and `gaps` turns them into one finding per cause. `screening`
recognizes many irrelevant changes before anything is simulated.

An object is *tied* to a model if `relations` finds it. The less obvious cases are treated as
follows:

- The model and adapter names, `baseRefs`, gateways, route and pool of an LLMInferenceService or its
  configs; an InferencePool's selector, ports and picker: evaluated. The picker's plugins, image and
  flags are not checked, and neither is a service whose configs are missing from the files.
- Any other field of a tied route, gateway or Service, such as a header modifier, a fault or an
  `ExtensionRef`: not checked. Adding TLS, CORS or response headers is accepted; changing or
  removing them is not checked.
- An annotation of a tied route or gateway, other than those that ingressctl reads: not checked,
  unless it belongs to a deployer, describes ownership, or has no prefix.
- A mesh, gateway or authentication label or annotation of a model or its namespace, such as
  `istio.io/use-waypoint`; sidecar injection, where an Istio policy depends on it: not checked,
  unless a new model only repeats the annotation of an existing one. Free text under the user's
  prefix, such as `acme.org/network: lab`, passes.
- The deletion of a model's runtime, if the files show no other: an error, or not checked if another
  runtime may be installed.
- A tied policy or an object of an unknown kind, such as an AuthorizationPolicy, an EnvoyFilter or a
  rate limit: not checked, even if its rules only move. If ingressctl can tell that the policy
  denies requests, it reports those too. One that denies only another application's hosts, or
  the host that a private model does not have, is irrelevant.
- A label by which such a policy selects a model, a route or a namespace: not checked.
- A rule for a model in the ConfigMap of a tunnel or reverse proxy: not checked. Adding one is
  accepted, unless the model is labeled cluster-local.
- A model that already fails to reconcile, or a definition that a duplicate overrides: not checked,
  except for what its pods run.
- An edit that refers to another gateway, class, Service or certificate, which the files do not
  define: not checked.
- A chart in the repository, or the values of its release: rendered, and its objects are treated
  like any others. If it may hold a model but cannot be rendered, it is not checked.
- Jsonnet, CUE, Terraform, other templates or an encrypted file with a model in them: not checked,
  unless the file only moves.
- Manifests that a plugin may deploy: not checked, except for moves, what a model's pods run, and
  objects that are not tied to a model.
- The version or values of a remote chart, base or operator that installs KServe, Knative or a
  model's gateway: not checked, except the routing values of KServe's chart.
- The image or the routing flags of ingressctl's own controller: not checked.
"""
