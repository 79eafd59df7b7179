"""Losses are classified and merged by their facts, whatever their messages say."""

from ingressctl.api.refs import Ref
from ingressctl.core import finding_facts, findings
from ingressctl.core.provider_support import losses
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes

IRIS = Ref("serving.kserve.io", "InferenceService", "ml", "iris")


def build_loss(what, remedy="", **facts):
    return Finding.of(
        codes.UNSUPPORTED_FEATURE, IRIS, provider="p", what=what, remedy=remedy, **facts
    )


def test_the_wording_does_not_make_a_lost_split():
    assert not losses.has_lost_split(build_loss("routing by the exact path /no traffic"))
    assert losses.has_lost_split(build_loss("anything", effects=("split",)))


def test_a_merged_loss_has_the_effects_of_all():
    merged = losses.merge(
        [build_loss("a"), build_loss("b", effects=("rule",)), build_loss("c", effects=("split",))]
    )
    assert losses.has_lost_rule(merged)
    assert losses.has_lost_split(merged)
    assert "a; b; c" in findings.format_message(merged)


def test_merged_losses_suggest_the_providers_that_have_everything():
    first = losses.merge([build_loss("x", capable=("a", "b", "c"))])
    merged = losses.merge(
        [first, build_loss("y", "remove it"), build_loss("z", capable=("b", "c", "d"))]
    )
    assert (
        findings.format_help(merged)
        == "use the b or c provider; select it with --provider; remove it"
    )


def test_a_fact_is_read_only_from_its_own_codes():
    other = Finding.of(codes.PATH_TEMPLATE_IGNORED, IRIS, provider="p")
    assert finding_facts.LOSSY_PROVIDER.read(other) is None
    assert finding_facts.LOSSY_PROVIDER.read(build_loss("x")) == "p"
