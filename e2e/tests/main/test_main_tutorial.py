"""The tutorial works as typed on the real Knative, with ingressctl in KServe's place.

`install/test_tutorial.py` runs the whole page on the real KServe.
"""

from e2e import tutorial


def test_the_tutorial_works_without_kserve(shell, standalone):
    """The release that deploys the models also runs their plans, so no other one is installed."""
    tutorial.Reader(shell).follow(skipped=("helm install", "kubectl -n kserve", "helm uninstall"))
