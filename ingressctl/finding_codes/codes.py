"""All finding codes by name, as in ``codes.INVALID_CONFIG``."""

# ruff: noqa: F403 - listing the names here would make a new code two edits

from ingressctl.finding_codes.access import *
from ingressctl.finding_codes.cluster import *
from ingressctl.finding_codes.graphs import *
from ingressctl.finding_codes.hosts import *
from ingressctl.finding_codes.inputs import *
from ingressctl.finding_codes.installation import *
from ingressctl.finding_codes.kserve import *
from ingressctl.finding_codes.kserve_releases import *
from ingressctl.finding_codes.llm_services import *
from ingressctl.finding_codes.mesh import *
from ingressctl.finding_codes.model_pods import *
from ingressctl.finding_codes.models import *
from ingressctl.finding_codes.moves import *
from ingressctl.finding_codes.probes import *
from ingressctl.finding_codes.providers import *
from ingressctl.finding_codes.requests import *
from ingressctl.finding_codes.rollouts import *
from ingressctl.finding_codes.routes import *
from ingressctl.finding_codes.settings import *
from ingressctl.finding_codes.traffic import *
