from tests.cli.repository.conftest import builder, each_helm, helm, repository  # noqa: F401
