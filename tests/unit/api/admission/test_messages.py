"""Schema errors describe the expected value in plain words."""

from typing import Any

import pydantic
import pytest

from ingressctl.api.admission import schema
from ingressctl.api.formats.messages import pydantic_errors
from ingressctl.api.kserve.models.inferenceservices import InferenceService
from tests.builders import inference_service


def remedies(predictor: dict[str, Any]) -> list[str]:
    obj = inference_service({"predictor": predictor}, name="iris")
    _, refusals = schema.parse(InferenceService, obj)
    return [refusal.remedy for refusal in refusals]


@pytest.mark.parametrize(
    ("predictor", "remedy"),
    [
        ({"model": {"modelFormat": "xgboost"}}, "use modelFormat: {name: xgboost}"),
        ({"model": "gs://m"}, "use model: {modelFormat: {name: sklearn}, storageUri: ...}"),
        ({"sklearn": "gs://m"}, "use sklearn: {storageUri: gs://m}"),
        ({"logger": "all"}, "use a mapping: logger: {...: ...}"),
    ],
)
def test_the_shape_of_a_mapping_is_shown(predictor: dict[str, Any], remedy: str) -> None:
    assert remedies(predictor) == [remedy]


def test_a_validators_exception_is_not_named() -> None:
    class Model(pydantic.BaseModel):
        value: str

        @pydantic.field_validator("value")
        @classmethod
        def refused(cls, value: str) -> str:
            raise ValueError(f"{value!r} is not wanted")

    with pytest.raises(pydantic.ValidationError) as caught:
        Model(value="xml")
    assert pydantic_errors.get_message(caught.value.errors()[0]) == "'xml' is not wanted"
