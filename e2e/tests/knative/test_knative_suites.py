"""Parsing the output of Knative's Go test suites."""

from e2e.knative import suites

LOG = """\
\x16=== RUN   Suite
\x16=== RUN   Suite/grpc
\x16=== PAUSE Suite/grpc
\x16=== RUN   Suite/tls
\x16=== RUN   Suite/tls/https
    tls.go:70: got 404
\x16--- FAIL: Suite/tls/https (0.01s)
\x16=== NAME  Suite/tls
\x16--- FAIL: Suite/tls (1.20s)
\x16=== RUN   Suite/update
    update.go:40: waiting
\x16=== CONT  Suite/grpc
    grpc.go:50: --- FAIL: in a log line
\x16--- PASS: Suite/grpc (2.00s)
\x16=== NAME\x20\x20
panic: test timed out after 7m0s
"""


def test_only_finished_tests_have_a_verdict():
    verdicts = {name: result.verdict for name, result in suites.parse(LOG).items()}
    assert verdicts == {
        "Suite": "TIMEOUT",
        "Suite/grpc": "PASS",
        "Suite/tls": "FAIL",
        "Suite/tls/https": "FAIL",
        "Suite/update": "TIMEOUT",
    }


def test_a_result_has_the_output_of_its_subtests_only():
    assert suites.parse(LOG)["Suite/tls"].output == "    tls.go:70: got 404"
