"""Find the harm that an edit of a service does on its way from one valid version to the next.

A *rule* compares the stored service with the edited one, and yields each harm. `rules` has the one
list of them. The webhook, `check` and `preview` only present the result of `rules.find_harms`.

A rule yields nothing for a harm that the stored service already has, and lets an abort pass. Each
version has a reader of its own, so a rule also sees an edit of the service's runtime. The webhook
caches the configuration, the runtimes and the graphs, and fetches the Services and Deployments that
a rule looks up. A rule must work without those two.

The webhook refuses such an edit from a person. It admits one from Flux, Argo CD or Helm, which it
recognizes by their field manager, or by Argo CD's service account. If only another object, such as
a graph, makes an edit harmful, the webhook admits it from anyone, since the same commit may change
that object. `check` sees the whole commit, and still fails.

Only a plan can refuse a promotion under the predictor's name. The rename or port change of a
workload without a ready pod is admitted, since it may be the repair.
"""
