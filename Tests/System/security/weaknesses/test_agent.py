"""Weaknesses of the agent's templates."""

import os
import subprocess

import pytest

from harness import server_logs
from harness.programs import Missing
from harness.waiting import HANG_LIMIT


@pytest.fixture
def render(bench, binary, tmp_path):
    """Renders a template once, and returns the agent's log."""

    def render(template, setting=""):
        (tmp_path / "token").write_text(bench.program.root)
        (tmp_path / "template").write_text(template + "done")
        (tmp_path / "agent.hcl").write_text(f"""
            vault {{ address = "{bench.program.url}" }}
            auto_auth {{
              method "token_file" {{ config = {{ token_file_path = "token" }} }}
            }}
            template_config {{ exit_on_retry_failure = true }}
            template {{
              source = "template"
              destination = "rendered"
              {setting}
            }}""")
        command = [binary, "agent", "-config=agent.hcl", "-exit-after-auth"]
        done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, timeout=HANG_LIMIT)
        server_logs.inspect(done.stdout + done.stderr, "agent")
        return done.stdout + done.stderr

    return render


@pytest.mark.parametrize(("pattern", "is_denied"), [("*File", True), ("w*To*", True), ("read*", False)])
def test_denied_functions(render, tmp_path, pattern, is_denied):
    log = render('{{ "x" | writeToFile "written" "" "" "0644" }}', f'function_denylist = ["{pattern}"]')
    assert ("function is disabled" in log) == is_denied, log
    assert (tmp_path / "written").exists() != is_denied


def test_templates_with_many_variables(render, tmp_path):
    """A search among all variables for each use would take minutes."""
    declarations = "".join(f"{{{{$a{number}:=1}}}}" for number in range(15000))
    render("{{if false}}" + declarations + "{{$a14999}}" * 15000 + "{{end}}")
    assert (tmp_path / "rendered").read_text() == "done"


def test_a_sandbox_behind_a_foreign_link(render, tmp_path):
    if os.geteuid() != 0:
        raise Missing("only root can give a link to another user")
    (tmp_path / "private").mkdir()
    (tmp_path / "private/key").write_text("secret")
    (tmp_path / "box").symlink_to("private")
    os.lchown(tmp_path / "box", 1234, 1234)
    assert "belongs to another user" in render('{{ file "box/key" }}', 'sandbox_path = "box"')
    assert not (tmp_path / "rendered").exists()


def test_appending_to_a_link(render, tmp_path):
    private, link = tmp_path / "private", tmp_path / "link"
    private.write_text("secret")
    private.chmod(0o600)
    link.symlink_to(private)
    render('{{ "x" | writeToFile "link" "" "" "0644" "append" }}')
    assert link.is_symlink()
    assert private.read_text() == "secretx"
    assert private.stat().st_mode & 0o777 == 0o600
