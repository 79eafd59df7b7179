"""Every command and flag has help."""

from ingressctl.cli import main


def test_every_command_has_help_and_examples() -> None:
    for name in main.COMMANDS:
        command = main.load(name)
        assert "Examples:" in command.help, name
        assert f"ingressctl {name}" in command.help, name


def test_every_flag_has_help_and_an_environment_variable() -> None:
    """Short flags are limited to those of kubectl and curl."""
    shorts = set("f R k n A l o w q v H X d h".split())
    for name in main.COMMANDS:
        for param in main.load(name).params:
            assert param.help, (name, param.name)
            if param.param_type_name != "option" or "--help" in param.opts:
                continue
            assert str(param.envvar or "").startswith("INGRESSCTL_"), (name, param.name)
            used = {flag[1:] for flag in param.opts if not flag.startswith("--")}
            assert used <= shorts, (name, param.opts)
