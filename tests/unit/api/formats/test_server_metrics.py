"""Model servers' own metrics give a request count and a start time."""

import pytest

from ingressctl.api.formats import server_metrics

KSERVE = """\
process_start_time_seconds 1.79950422261e+09
# TYPE request_predict_seconds histogram
request_predict_seconds_bucket{le="0.005",model_name="iris"} 7.0
request_predict_seconds_count{model_name="iris"} 1.2e+06
request_predict_seconds_sum{model_name="iris"} 2.5
request_predict_seconds_created{model_name="iris"} 1.7995e+09
"""
TRITON = 'nv_inference_request_success{model="a"} 5\nnv_inference_request_failure{model="a"} 2\n'


@pytest.mark.parametrize(
    ("text", "reading"),
    [
        (KSERVE, (1_200_000, "1.79950422261e+09")),
        ("# TYPE request_predict_seconds histogram\n", (0, "")),
        (TRITON, (7, "")),
        ('vllm:request_success_total{finished_reason="stop"} 3.0\n', (3, "")),
        ('{"ready": true}', (None, "")),
    ],
)
def test_parse(text, reading):
    assert server_metrics.parse(text.encode()) == reading
