"""Mistakes in the server's file stop it, with file and line."""

import json
import subprocess

import pytest

from harness.waiting import HANG_LIMIT

BASE = 'storage "inmem" {}\nlistener "tcp" {\naddress = "127.0.0.1:0"\ntls_disable = true\n}\n'


@pytest.fixture
def run(binary, tmp_path):
    def run(text, *words, name="c.hcl"):
        (tmp_path / name).write_text(text)
        return subprocess.run(
            [binary, *words], cwd=tmp_path, env={}, capture_output=True, text=True, timeout=HANG_LIMIT
        )

    return run


@pytest.mark.parametrize(
    ("text", "meant"),
    [
        ('\nmax_lease_tll = "1h"', "max_lease_ttl"),
        ('audit "file" "a" {}\naudti "file" "b" {}', "audit"),
        ('listener "tcp" {\ntls_require_and_verify_client_certs = true\n}', "tls_require_and_verify_client_cert"),
        ('listener "unix" { telemetry {\ndisalow_metrics = true\n} }', "disallow_metrics"),
        ('backend "raft" { retry_join {\nleader_ca_cert_fiel = "a"\n} }', "leader_ca_cert_file"),
        ('seal "transit" {\ntls-ca-cert = "a"\n}', "tls_ca_cert"),
        ('user_lockout "all" {\nlockout_treshold = 3\n}', "lockout_threshold"),
        ('audit "file" "a" { options {\nLOG_RAW = false\n} }', "log_raw"),
    ],
)
def test_a_misspelt_key_is_an_error(run, text, meant):
    done = run(BASE + text, "server", "-test", "-config=c.hcl")
    assert done.returncode == 1 and "c.hcl:7: " in done.stdout and f'did you mean "{meant}"?' in done.stdout


def test_a_misspelt_key_in_json_stops_the_server(run):
    text = json.dumps({"storage": {"inmem": {}}, "listener": [{"tcp": {"tls_min_verison": "tls13"}}]})
    done = run(text, "server", "-config=c.json", name="c.json")
    assert done.returncode == 1 and "c.json:1: " in done.stderr and "tls_min_version" in done.stderr


def test_the_hook_of_the_chart_finds_it_without_the_other_settings(run):
    settings = {"serverFiles": [{"value": "server.extraConfig", "text": "\ndisable_mlok = true"}]}
    done = run(json.dumps(settings), "operator", "diagnose", "-chart-settings=s.json", name="s.json")
    assert done.returncode == 1 and 'server.extraConfig:2: unknown key "disable_mlok"' in done.stdout


@pytest.mark.parametrize(
    "text", ["disable_sentinel_trace = true", "cache_size = 1", 'log_level = "info"\nlog_levels = "info"']
)
def test_other_keys_only_warn(run, text):
    done = run(BASE + text, "server", "-test", "-config=c.hcl")
    assert done.returncode == 0 and "[ warning ]" in done.stdout and "all checks passed" not in done.stdout


@pytest.mark.parametrize(
    ("text", "error"),
    [
        ('storage "raft" { path = "data" }', "only in memory"),
        ('backend "file" { path = "data" }', "only in memory"),
        ('storge "raft" { path = "data" }', "did you mean"),
        ('storage "raft" { path = data }', "c.hcl:1: "),
    ],
)
def test_a_development_server_refuses_a_storage(run, tmp_path, text, error):
    (tmp_path / "empty").mkdir()
    done = run(text, "server", "-dev", "-dev-listen-address=127.0.0.1:0", "-config=empty", "-config=c.hcl")
    assert done.returncode == 1 and "c.hcl:1: " in done.stderr and error in done.stderr
