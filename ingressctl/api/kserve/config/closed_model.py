"""The base of settings in which a misspelled field must not be ignored."""

from typing import Any

from pydantic import BaseModel, ConfigDict, model_validator

from ingressctl.api.formats.messages import spelling


class ClosedModel(BaseModel):
    """An immutable model that rejects an unknown field and suggests the closest known one."""

    model_config = ConfigDict(frozen=True, extra="forbid", defer_build=True)

    @model_validator(mode="before")
    @classmethod
    def _reject_unknown_fields(cls, values: Any) -> Any:
        for name in values if isinstance(values, dict) else ():
            if name not in cls.model_fields:
                shown = str(name)[:100]
                known = spelling.suggest(shown, cls.model_fields)
                hint = f"did you mean {known}?" if known else f"use {', '.join(cls.model_fields)}"
                raise ValueError(f"unknown field {shown!r}; {hint}")
        return values
