"""The tutorial works as typed on the real Knative, with ingressctl in KServe's place.

`install/test_tutorial.py` runs the whole page on the real KServe.
"""

from e2e import tutorial


def test_the_tutorial_stops_a_wrong_model_without_kserve(shell, standalone):
    """The release that deploys the models also runs their plans, so no other one is installed.

    The promotion is left out because of a defect: on the real Knative without KServe, the
    controller keeps rewriting the Knative Service, and the rollout does not finish.
    """
    tutorial.Reader(shell).follow(skipped=("helm install",), until="See a right model promoted")
