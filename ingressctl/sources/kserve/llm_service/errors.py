"""The reasons for which a service's routes are not written, or not known."""

from ingressctl.api.refs import Ref
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes


class PredictionError(Exception):
    """KServe stops at a step and sets `condition` to False. Without one, the result is unknown."""

    def __init__(
        self, text: str, remedy: str, *, path: str = "", condition: str = "", reason: str = ""
    ) -> None:
        super().__init__(text)
        self.remedy, self.path, self.condition, self.reason = remedy, path, condition, reason

    def to_finding(self, service: Ref) -> Finding:
        """Return the finding for the service."""
        code = codes.LLM_SERVICE_NOT_ROUTED if self.condition else codes.LLM_ROUTES_NOT_PREDICTED
        return Finding.of(
            code, service, path=self.path, service=str(service), text=str(self), remedy=self.remedy
        )
