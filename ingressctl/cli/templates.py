"""Find and read template provider directories, both bundled and from --templates."""

from collections.abc import Mapping
from pathlib import Path

from ingressctl.plan.manifests import encoding
from ingressctl.providers.template import definition
from ingressctl.providers.template.definition import ProviderDefinitionError, TemplateSet

_PACKAGE = Path(__file__).resolve().parent.parent


def find_bundled_root() -> Path:
    """Return the bundled `templates` directory of an installed package or a checkout."""
    inside = _PACKAGE / "templates"
    return inside if inside.is_dir() else _PACKAGE.parent / "templates"


def read_bundled() -> tuple[TemplateSet, ...]:
    """Read the template providers that come with ingressctl."""
    return tuple(read(folder) for folder in _list_directories(find_bundled_root() / "providers"))


def read_custom(root: Path) -> tuple[TemplateSet, ...]:
    """Read the template provider in `root`, or those in its subdirectories."""
    return tuple(read(folder) for folder in _list_custom_directories(root))


def _list_custom_directories(root: Path) -> list[Path]:
    if not root.is_dir():
        raise ProviderDefinitionError(
            f"{root}: no such directory; use one that contains provider.yaml"
        )
    folders = [root] if (root / "provider.yaml").is_file() else _list_directories(root)
    if not folders:
        raise ProviderDefinitionError(f"{root}: no provider.yaml in it or its subdirectories")
    return folders


def map_names(root: Path) -> Mapping[str, Path]:
    """Map each provider name under `root` to its directory."""
    return {
        definition.parse_definition(read(folder)).name: folder
        for folder in _list_custom_directories(root)
    }


def _list_directories(root: Path) -> list[Path]:
    return sorted(path.parent for path in root.glob("*/provider.yaml"))


def read(folder: Path) -> TemplateSet:
    """Read the definition and templates in one provider directory."""
    try:
        definition = _read_text(folder / "provider.yaml")
        files = tuple((path.name, _read_text(path)) for path in sorted(folder.glob("*.yaml.j2")))
    except OSError as error:
        raise ProviderDefinitionError(f"{folder}: cannot be read: {error}") from None
    return TemplateSet(folder.name, definition, files)


def _read_text(path: Path) -> str:
    try:
        return encoding.decode(path.read_bytes()).replace("\r\n", "\n")
    except UnicodeError:
        raise ProviderDefinitionError(f"{path}: cannot be read as text; save it in UTF-8") from None
