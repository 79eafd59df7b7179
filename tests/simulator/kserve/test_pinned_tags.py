"""Under a plan beside KServe, the pinned Route adds the tag `prev`, which the header selects."""

import pytest

from ingressctl.api.kserve.inferenceservices import TAG_ANNOTATION
from tests.simulator.kserve import rollouts


def list_answers(team, tag):
    answers = team.cluster.network.send(team.host, headers={"knative-serving-tag": tag})
    return {(answer.status, answer.text) for answer in answers}


@pytest.mark.parametrize("phase", ["Progressing", "RolledBack"])
def test_the_header_reaches_the_stable_revision(phase):
    with rollouts.start(has_routes=True) as team:
        stable = team.serving
        team.fields["annotations"] = {TAG_ANNOTATION: "true"}
        if phase == "RolledBack":
            team.ship_wrong()
        else:
            team.plan["steps"] = [{"weight": 50, "pause": "1h"}, {"weight": 100}]
            team.start_good()
        team.cluster.run(30)
        assert team.progress.phase == phase
        assert list_answers(team, "prev") == {(200, stable)}
