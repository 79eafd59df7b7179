"""The tutorial works as typed on the real Knative, with ingressctl in KServe's place.

`install/test_tutorial.py` runs all its pages on the real KServe.
"""

from e2e import tutorial


def test_the_tutorial_works_without_kserve(shell, standalone):
    """The release that deploys the models also runs their plans, so no other one is installed."""
    reader = tutorial.Reader(shell)
    reader.follow(tutorial.CANARY)
    reader.follow(tutorial.PLANS, skipped=("kubectl -n kserve", "helm uninstall"))
