"""The site breaks long commands without changing them, and clips no page's first command."""

import re

import pytest

from tools.docs import generator, long_commands

PAGES = [page for page in generator.PAGES if page.is_relative_to(generator.ROOT / "docs")]


def list_commands(markdown):
    """Yield each command with its continuation lines."""
    for _, language, body in long_commands.SHELL_BLOCK.findall(markdown):
        for command in re.findall(r"(?:.*\\\n)*.+", body):
            if language == "sh" or command.lstrip().startswith("$ "):
                yield command


def split_commands(markdown):
    return [command.replace("\\\n", "").split() for command in list_commands(markdown)]


def test_a_command_is_broken_outside_its_quotes_and_its_output_is_kept():
    host, output = "x" * 70, "y " * 60
    page = f"```console\n$ curl {host} -H 'Knative-Serving-Tag: blue'\n{output}\n```\n"
    wrapped = f"```console\n$ curl {host} -H \\\n    'Knative-Serving-Tag: blue'\n{output}\n```\n"
    assert long_commands.wrap(page) == wrapped


@pytest.mark.parametrize("page", PAGES, ids=lambda page: str(page.relative_to(generator.ROOT)))
def test_the_first_command_fits_and_all_keep_their_words(page):
    text = page.read_text("utf-8")
    wrapped = long_commands.wrap(text)
    assert split_commands(wrapped) == split_commands(text)
    first = next(list_commands(wrapped), "")
    assert [line for line in first.splitlines() if len(line) > long_commands.WIDTH] == []
