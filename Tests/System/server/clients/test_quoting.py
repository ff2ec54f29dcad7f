"""What commands print for another program means the same to that program."""

import os
import subprocess

import pytest

from harness.waiting import HANG_LIMIT

# A combining mark forms one grapheme with the quote before it.
MARK = "\u0301"


def arguments_of(command):
    """What curl gets when a shell runs the command."""
    script = 'curl() { printf "%s\\n" "$@"; }; coffer() { :; }; ' + command
    return subprocess.check_output(
        ["bash", "-c", script], env={"PATH": os.defpath}, text=True, timeout=HANG_LIMIT
    ).splitlines()


@pytest.mark.parametrize(("words", "end"), [("kv/a b=1 c=2", "kv/a?b=1&c=2"), ("kv/a$b;c", "kv/a$b;c")])
def test_a_shell_gives_curl_the_whole_url(root, terminal, words, end):
    printed = terminal.run("read", "-output-curl-string", *words.split()).stdout
    assert arguments_of(printed)[-1] == f"{root.server.url}/v1/{end}"


def test_a_shell_gives_curl_the_whole_header(terminal):
    value = f'a"{MARK} $b \\ `{MARK}c'
    printed = terminal.run("read", "-output-curl-string", f"-header=Note={value}", "kv/a").stdout
    assert f"Note: {value}" in arguments_of(printed)


@pytest.mark.parametrize("path", [f'kv/a"{MARK}b\\{MARK}c', "kv/a${b", 'kv/${"a"}'])
def test_a_printed_rule_grants_its_path(root, terminal, path):
    root.write("sys/policies/acl/printed", policy=terminal.run("read", "-output-policy", path).stdout)
    holder = root.login("auth/token/create", policies=["printed"])
    assert holder.write("sys/capabilities-self", paths=[path])["capabilities"] == ["read"]


def test_yaml_doubles_each_quote(root, terminal):
    root.write("cubbyhole/quoted", value=f"#a'{MARK}b'c")
    assert f"value: '#a''{MARK}b''c'\n" in terminal.run("read", "-format=yaml", "cubbyhole/quoted").stdout
