"""The tutorial works as typed on the real Knative, with ingressctl in KServe's place.

`install/test_tutorial.py` runs all its pages on the real KServe.
"""

from e2e import tutorial


def test_the_tutorial_works_without_kserve(shell, standalone):
    """The release that deploys the models also runs their plans, so no other one is installed."""
    reader = tutorial.Reader(shell)
    reader.follow(tutorial.CANARY)
    # This controller has seen version 2 promoted, so a return to it would skip the plan.
    shell.run(f"""
        cd {tutorial.FOLDER}
        kubectl delete -f iris.yaml --cascade=foreground
        kubectl apply -f iris.yaml
        ingressctl wait isvc/iris -n tutorial --timeout 5m
    """)
    reader.follow(tutorial.PLANS, skipped=("kubectl -n kserve", "helm uninstall"))
