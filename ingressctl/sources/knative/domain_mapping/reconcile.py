"""Reconcile a DomainMapping into a ClusterDomainClaim, a KIngress and a Certificate."""

from datetime import datetime

from ingressctl.api.knative import names
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.observed_generation import is_observed
from ingressctl.api.refs import Raw, is_terminating, ref_of
from ingressctl.core.results.outcome import Outcome, ReconcileFailure
from ingressctl.core.results.shared_objects import Finalizers
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.serving.resources import CERTIFICATE
from ingressctl.sources.knative.common import certificates, child_ingress
from ingressctl.sources.knative.common.certificates import PROVISIONED
from ingressctl.sources.knative.common.child_ingress import (
    INGRESS_READY,
    NO_TLS,
    HttpOptionError,
    Tls,
)
from ingressctl.sources.knative.common.reconciliation import (
    NotOwnedError,
    Reconciliation,
)
from ingressctl.sources.knative.domain_mapping import claims, kingress, reference
from ingressctl.sources.knative.domain_mapping.reference import ResolveError, StartingTargetError

FINALIZER = "domainmappings.serving.knative.dev"
REFERENCE_RESOLVED = "ReferenceResolved"
DEPENDENTS = (claims.DOMAIN_CLAIMED, REFERENCE_RESOLVED, INGRESS_READY, PROVISIONED)


def reconcile(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Return the children and status of a DomainMapping."""
    if is_terminating(obj):
        return _finalize(obj, reader)
    state = Reconciliation(obj, DEPENDENTS, reader, now)
    if claims.is_released_by_label(reader):
        claims.mark_for_release(state)
        state.finalizers = Finalizers(remove=(FINALIZER,))
    else:
        state.finalizers = Finalizers(add=(FINALIZER,))
    if not is_observed(obj):
        child_ingress.mark_not_configured(state)
    try:
        _serve(state)
    except StartingTargetError as error:
        state.conditions.set(REFERENCE_RESOLVED, "Unknown", "TargetStarting", str(error))
    except ResolveError as error:
        state.conditions.set(REFERENCE_RESOLVED, "False", "ResolveFailed", str(error))
        state.errors.append(ReconcileFailure(f"resolving reference: {error}", "routes", "spec.ref"))
    except kingress.MissingPathsError as error:
        state.conditions.set(INGRESS_READY, "Unknown", "IngressNotConfigured", str(error))
    except NotOwnedError as error:
        _report_not_owned(state, error)
    except (ConfigError, HttpOptionError) as error:
        state.conditions.set(INGRESS_READY, "False", "ErrorConfig", str(error))
        state.errors.append(ReconcileFailure(str(error), "config"))
    return state.finish()


def _finalize(obj: Raw, reader: Reader) -> Outcome:
    if FINALIZER not in (obj["metadata"].get("finalizers") or ()):
        return Outcome(objects=())
    shared = claims.release(ref_of(obj), reader)
    return Outcome(objects=(), shared=shared, finalizers=Finalizers(remove=(FINALIZER,)))


def _serve(state: Reconciliation) -> None:
    _set_url(state, knative_hosts.load_valid_network_config(state.reader).scheme)
    if not claims.acquire(state):
        return
    tls = _declare_tls(state)
    backend = reference.resolve(state.obj, state.reader)
    state.conditions.set(REFERENCE_RESOLVED, "True")
    spec = kingress.build_spec(state.obj, backend, state.reader, tls)
    child_ingress.declare(state, spec, kingress.build_labels(state.obj, state.reader), {})


def _declare_tls(state: Reconciliation) -> Tls:
    """Use the Secret in the spec, or else request a Certificate if they are enabled."""
    hosts = [state.name]
    if secret := (state.spec.get("tls") or {}).get("secretName"):
        message = "TLS certificate was provided externally"
        state.conditions.set(PROVISIONED, "True", "CertificateExternallyProvided", message)
        _set_url(state, "https")
        return Tls([certificates.build_tls_entry(hosts, state.namespace, secret)])
    if not certificates.is_enabled(state):
        certificates.report_disabled(state)
        return NO_TLS
    name = names.build_child_name(state.name, "")
    labels = {kingress.UID_LABEL: name, certificates.TYPE_LABEL: certificates.EXTERNAL}
    certificate = certificates.declare(state, name, hosts, state.name, labels)
    certificates.report(state, [certificate])
    _set_url(state, certificate.scheme)
    return certificates.build_tls([certificate], state.namespace)


def _set_url(state: Reconciliation, scheme: str) -> None:
    url = f"{scheme}://{state.name}"
    state.status.update(url=url, address={"url": url})


def _report_not_owned(state: Reconciliation, error: NotOwnedError) -> None:
    state.errors.append(ReconcileFailure(str(error), "routes"))
    if error.ref.group_kind == CERTIFICATE.identity:
        certificates.report_not_owned(state, error)
    else:
        state.conditions.set(INGRESS_READY, "False", "NotOwned", str(error))
