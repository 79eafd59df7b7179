"""The fields that KServe's domainTemplate and pathTemplate can use."""

DOMAIN_STRINGS = frozenset({"Name", "Namespace", "IngressDomain"})
DOMAIN_MAPS = frozenset({"Annotations", "Labels"})
PATH_STRINGS = frozenset({"Name", "Namespace"})
