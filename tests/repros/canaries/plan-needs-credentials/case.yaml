report: Open Data Hub 2.x with Authorino, or a token policy on the model's pods
kind: plan-needs-credentials
args: [check, -f, input.yaml, --against, none, --setup, rollouts, --exit-zero]
right: The comparison sends no token, so the policy will or may refuse it. Say so, and name the policy.
exit: 0
contains: ['(?i)compar', AuthorizationPolicy \S+/predictors]
lacks: []
