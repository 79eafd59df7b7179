"""Errors raised while building a component. The messages match KServe's."""

from collections.abc import Mapping
from typing import Any


class ComponentError(ValueError):
    """An error that stops the components phase and leaves the routes unchanged."""

    def __init__(self, text: str, component: str = "predictor", remedy: str = "") -> None:
        super().__init__(text)
        self.component = component
        self.remedy = remedy


class ModelError(ComponentError):
    """The model cannot be served as specified.

    `reason` and `message` are reported in modelStatus.lastFailureInfo.
    """

    def __init__(self, text: str, reason: str, message: str, remedy: str = "") -> None:
        super().__init__(text, remedy=remedy)
        self.reason = reason
        self.message = message

    def build_model_status(self, stored: Mapping[str, Any]) -> dict[str, Any]:
        """Return modelStatus for this failure, keeping the active model's state."""
        states = stored.get("states") or {}
        return {
            **stored,
            "transitionStatus": "InvalidSpec",
            "lastFailureInfo": {"message": self.message, "reason": self.reason},
            "states": {
                "activeModelState": states.get("activeModelState") or "",
                "targetModelState": "FailedToLoad",
            },
        }


class TwoLocationsError(ComponentError):
    """The model has both a storageUri and a storage.path."""

    def __init__(self) -> None:
        super().__init__("must provide only one of storageUri and storage.path")


class InvalidObjectError(ComponentError):
    """The API server would reject an object. Reported in the component's condition."""

    def __init__(
        self, refusal: str, component: str = "predictor", *, of: str = "", remedy: str = ""
    ) -> None:
        super().__init__(f"fails to reconcile {of or component}: {refusal}", component, remedy)
        self.refusal = refusal


class KServePanicError(ComponentError):
    """KServe panics on this input and writes no status."""

    def __init__(self, cause: str) -> None:
        panic = "runtime error: invalid memory address or nil pointer dereference"
        super().__init__(f'{cause}; without that, KServe\'s controller fails with "{panic}"')


def build_invalid_predictor_error(text: str, *, message: str = "") -> ModelError:
    """Return the error for invalid containers in the runtime or predictor."""
    return ModelError(text, "InvalidPredictorSpec", message or text)
