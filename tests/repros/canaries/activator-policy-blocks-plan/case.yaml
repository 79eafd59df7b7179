report: kubeflow/manifests 26.03, the NetworkPolicies of knative-serving
kind: activator-policy-blocks-plan
args: [check, -f, input.yaml, --against, none, --setup, rollouts, --exit-zero]
right: A revision's Service leads to the activator, which does not admit the controller. Report that the comparison
  cannot connect, and name the policy.
exit: 0
contains: ['(?i)compar', NetworkPolicy knative-serving/]
lacks: []
