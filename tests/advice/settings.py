"""Read the settings and flags that a finding's help asks for, and add them to the command."""

import re
from itertools import pairwise
from typing import NamedTuple

import yaml

from ingressctl.api.kserve.config.configmaps import IngressConfig

_FIELD = "|".join(IngressConfig.model_fields)
_INGRESS = "inferenceservice-config.ingress"

CONFIGURING = re.compile(
    rf"\b(?:un)?set \"?(?:ingress\.|deploy\.|(?:{_FIELD})\b)"
    r"|\b(?:add|raise|set|use) .*(?:\bconfig-[a-z]+|meshConfig|ingress\.\w+s$)"
    r"|\b(?:add|pass|use) --\w|--compat|compatibility switch|^use the .* provider"
)
"""Finds the alternatives of a help that change a ConfigMap or a flag."""

_CHOSEN_VALUES = {
    r"set deploy\.(\w+)": r"inferenceservice-config.deploy.\1=Serverless",
    r"add a public domain to ConfigMap config-domain": "config-domain.data.example.org=",
    r"raise (max-revision-timeout-seconds)": r"config-defaults.data.\1=86400",
    r"add config-defaults to the input": "config-defaults.data.max-revision-timeout-seconds=86400",
    r"set ingress\.modelHost in": f"{_INGRESS}.modelHost=llm.example.org",
    r"in ingress\.pathTemplateHosts": f'{_INGRESS}.pathTemplateHosts=["*"]',
    r"set ingressClassName to an installed": f"{_INGRESS}.ingressClassName=nginx",
    r"in (domain-template)": r"config-network.data.\1={{.Name}}.{{.Namespace}}.{{.Domain}}",
    r"set (domain-template) in": r"config-network.data.\1={{.Name}}-{{.Namespace}}.{{.Domain}}",
    r"set the domain in ConfigMap \S+/config-domain": "config-domain.data.example.org=",
    r"in (tag-template)": r"config-network.data.\1={{.Tag}}-{{.Name}}",
    r"(ingressGateways)\n.*selected gateway (\S+)": rf'{_INGRESS}.\1=["\2"]',
    r"(ingressGateway) and .*\n.*are exposed at (\S+)": rf"{_INGRESS}.\1=\2",
    r"(localGateway) and .*\n.*routes to (\S+),": rf"{_INGRESS}.\1=\2",
    r"(localGatewayService) to the .*\n.*to (\S+)/(\S+),": (
        rf"{_INGRESS}.\1=\3.\2.svc.cluster.local"
    ),
}
"""What a user may set where the help leaves the value open. A second line matches the message."""
_GATEWAY = """
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: open, namespace: advised}
spec:
  gatewayClassName: istio
  listeners: [{name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}]
"""
_ASSIGNMENTS = (
    rf"set (?:ingress\.)?({_FIELD}) to (?!an? |the )(\{{.*\}}|\S+)",
    rf"set ({_FIELD}) in the ingress key of inferenceservice-config, such as (\S+)",
    rf'set "({_FIELD})": "(\S+)"',
)


class Change(NamedTuple):
    """Further flags and manifests."""

    flags: tuple = ()
    objects: tuple = ()

    def apply(self, inputs):
        written = [*inputs.written, *self.objects]
        return inputs._replace(written=written, flags=(*inputs.flags, *self.flags))


def parse(text, message, inputs):
    """Return each way to follow one alternative."""
    if match := re.match(r"use the (.*) provider", text):
        return [_select_provider(name) for name in re.split(", | or ", match[1])]
    if match := re.search(r"set (\w+)\.(\w+: \w+) in Istio's meshConfig", text):
        metadata = {"name": "istio", "namespace": "istio-system"}
        data = {"mesh": f"{match[1]}: {{{match[2]}}}"}
        config = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}
        return [Change(objects=(config,))]
    flags = tuple(word for pair in _iter_flags(text, message, inputs) for word in pair)
    if re.search(r"admits the routes|NAMESPACE/NAME of a Gateway", text):
        return [_add_gateway(flags)]
    return [Change(flags)] if flags else []


def _select_provider(name):
    flags = ("--provider", name)
    return _add_gateway(flags) if name == "gateway_api" else Change(flags)


def _add_gateway(flags):
    setting = f"{_INGRESS}.kserveIngressGateway=advised/open"
    return Change((*flags, "--set", setting), (yaml.safe_load(_GATEWAY),))


def _iter_flags(text, message, inputs):
    yield from re.findall(
        r"\b(?:add|pass|use) (--(?:assume|ignore|provider|set|setup)) (\S+)", text
    )
    for name in re.findall(r"(?:add \+|enable the compatibility switch )([\w-]+)", text):
        yield "--compat", f"{dict(pairwise(inputs.flags)).get('--compat', 'better')},+{name}"
    for pattern in _ASSIGNMENTS:
        for field, value in re.findall(pattern, text):
            yield "--set", f"{_INGRESS}.{field}={value}"
    for key, value, name in re.findall(r"set (\S+): (\S+) in ConfigMap (config-[a-z]+)", text):
        yield "--set", f"{name}.data.{key}={value}"
    for field in re.findall(r"unset ingress\.(\w+)", text):
        yield "--set", f"{_INGRESS}.{field}=false"
    for pattern, setting in _CHOSEN_VALUES.items():
        if match := re.match(f".*{pattern}", f"{text}\n{message}"):
            yield "--set", match.expand(setting)
