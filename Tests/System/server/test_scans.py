"""Scans and filtered lists beyond their transcripts: other routes that show names, protocols and commands."""

import itertools
import json
import subprocess
from pathlib import Path

import pytest

from data.command_line import CommandLine
from harness.client import Client
from harness.ports import free_port
from harness.programs import find
from harness.server_certificate import ServerCertificate
from harness.waiting import eventually
from kubernetes.processes import Background

SECRETS = ["app/db", "app/eu/db", "hr/db", "top"]
SAME_PATH = "{{ .path }}{{ .key }}"
DATA_PATH = '{{ .path | replace "/metadata/" "/data/" }}{{ .key }}'
NUMBERS = itertools.count()


def rule(path, capabilities, template=None, more=""):
    if template:
        more = f"list_scan_response_keys_filter_path = {json.dumps(template)}"
    return f'path "{path}" {{\ncapabilities = {json.dumps(capabilities.split())}\n{more}\n}}\n'


ONLY_APP = rule("secret/metadata/*", "read list scan", DATA_PATH) + rule("secret/data/app/*", "read list")


@pytest.fixture(scope="module")
def root(module_servers):
    server = module_servers.start(dev=True)
    root = Client(server, server.root)
    for name in SECRETS:
        root.write(f"secret/data/{name}", data={"a": "b"})
        root.write(f"secret/metadata/{name}", custom_metadata={"rotation_interval": "1h"})
    return root


def holder(root, *rules):
    name = f"policy-{next(NUMBERS)}"
    root.write(f"sys/policies/acl/{name}", policy="".join(rules))
    return root.login("auth/token/create", policies=[name])


def keys(client, path, method="LIST"):
    return client.request(method, path)["data"]["keys"]


def test_overviews_apply_the_filter_of_the_metadata(root):
    user = holder(root, ONLY_APP, rule("secret/rotation/*", "list"), rule("secret/ages", "list sudo"))
    rotation = user.request("LIST", "secret/rotation?all=true")["data"]
    assert (sorted(rotation["key_info"]), rotation["secrets"]) == (SECRETS[:2], 2)
    ages = user.request("LIST", "secret/ages?limit=2")["data"]
    assert (ages["keys"], ages["next"]) == (SECRETS[:2], "")
    assert user.write("sys/internal/ui/search", query="db")["keys"] == ["secret/app/db", "secret/app/eu/db"]
    for folder, shown in (("app", ["db"]), ("hr", [])):
        summaries = user.request(
            "POST", "sys/internal/ui/secret-summaries", {"path": f"secret/{folder}", "names": ["db"]}
        )
        assert list(summaries["data"]["key_info"]) == shown


def test_a_page_does_not_continue_at_a_hidden_name(root):
    user = holder(root, rule("secret/ages", "list sudo", "secret/data/{{ .key }}"), rule("secret/data/hr/*", "read"))
    page = user.request("LIST", "secret/ages?limit=1")["data"]
    assert (page["keys"], page["next"]) == (["hr/db"], "hr/db")


def test_a_rule_for_the_top_folder_does_not_open_the_list_of_rotations(root):
    answer = holder(root, rule("secret/+/", "list")).request("LIST", "secret/rotation?all=true")
    assert (answer["data"]["keys"], answer["data"]["secrets"]) == ([], 0)
    assert "left out" in answer["warnings"][0]


def test_the_search_finds_what_a_token_may_only_scan(root):
    user = holder(root, rule("secret/metadata/app/*", "scan"))
    assert user.write("sys/internal/ui/search", query="db")["keys"] == ["secret/app/db", "secret/app/eu/db"]


def test_after_does_not_lead_into_a_denied_folder(root):
    user = holder(root, rule("secret/metadata/*", "scan"), rule("secret/metadata/app/*", "deny"))
    for after in ("app/", "app/a", "app/eu/"):
        assert keys(user, f"secret/metadata?after={after}", "SCAN") == ["hr/db", "top"]


def test_a_scan_skips_a_folder_whose_list_needs_an_approval(root):
    control = 'control_group = { factor "f" { identity { group_names = ["g"], approvals = 1 } } }'
    user = holder(root, rule("secret/metadata/*", "list scan"), rule("secret/metadata/app/*", "list", more=control))
    assert keys(user, "secret/metadata", "SCAN") == ["hr/db", "top"]


def test_pages_are_full_after_many_hidden_or_deleted_names(root):
    root.write("sys/mounts/many", type="kv-v2")
    names = [f"{number:03}" for number in range(260)]
    for name in names:
        root.write(f"many/data/{name}", data={})
    root.request("DELETE", "many/data/000")
    user = holder(root, rule("many/metadata/*", "list scan", DATA_PATH), rule("many/data/25*", "read"))
    for method in ("LIST", "SCAN"):
        assert keys(root, "many/metadata", method) == names
        assert keys(user, "many/metadata?limit=8", method) == names[250:258]
        assert keys(root, "many/metadata?limit=2&exclude_deleted=true", method) == names[1:3]


def test_other_engines_filter_before_they_cut(root):
    root.write("sys/mounts/transit", type="transit")
    for name in "abc":
        root.write(f"transit/keys/{name}")
    user = holder(root, rule("transit/keys/", "list", SAME_PATH), rule("transit/keys/c", "read"))
    assert keys(user, "transit/keys?limit=1") == ["c"]


def test_the_older_name_of_a_list_has_its_filter(root):
    rules = (
        rule("sys/policy", "read list"),
        rule("sys/policies/acl/", "list", SAME_PATH),
        rule("sys/policies/acl/default", "read"),
    )
    user = holder(root, *rules)
    for method in ("LIST", "GET"):
        assert user.request(method, "sys/policy")["data"] == {"keys": ["default"], "policies": ["default"]}


def test_a_filter_knows_the_spellings_of_a_name_and_hides_holders(root):
    root.write("sys/auth/approle", type="approle")
    for name in ("open", "closed"):
        root.write(f"auth/approle/role/{name}", token_policies="held")
    rules = rule("auth/approle/role/*", "read list", SAME_PATH), rule("auth/approle/role/CLOSED", "update")
    user = holder(root, *rules, rule("sys/policies/holders/*", "read sudo"))
    assert keys(user, "auth/approle/role") == ["open"]
    holders = json.dumps(user.read("sys/policies/holders/held"))
    assert "role/open" in holders and "closed" not in holders


def test_a_list_that_cannot_be_filtered_is_refused(root):
    user = holder(root, rule("auth/token/accessors", "list sudo", SAME_PATH))
    user.is_refused("LIST", "auth/token/accessors?detailed=true", status=400, error="cannot be applied")
    assert user.answer("LIST", "auth/token/accessors").status == 404


@pytest.mark.parametrize(
    "template",
    ["{{ .key }}{{ .other }}", "{{ .key }}{{ random 3 }}", "{{ range 9 }}{{ end }}{{ .key }}", "{{.key}}" * 200],
    ids=["field", "function", "loop", "length"],
)
def test_a_bad_template_is_refused(root, template):
    root.is_refused("PUT", "sys/policies/acl/bad", {"policy": rule("a/*", "list", template)}, 400, "filter_path")


def test_explanations_know_scans_and_offer_no_rule_that_drops_a_filter(root):
    user = holder(root, rule("secret/metadata/*", "list", DATA_PATH), rule("secret/metadata/app/*", "scan"))
    question = {"token": user.token, "operation": "scan"}
    allowed, refused = (
        root.request("POST", "sys/policies/explain", question | {"path": f"secret/metadata/{folder}"})["data"]
        for folder in ("app", "hr")
    )
    assert allowed["allowed"]
    assert [found["pattern"] for found in allowed["rules"] if found["decides"]] == ["secret/metadata/app/*"]
    assert (refused["allowed"], refused["smallest_rule"]) == (False, "")
    assert user.write("sys/capabilities-self", paths=["secret/metadata/app/"])["capabilities"] == ["list", "scan"]


def test_browsers_and_generated_clients_learn_of_scans(root):
    root.write("sys/config/cors", allowed_origins="*")
    headers = [("Origin", "https://example.com"), ("Access-Control-Request-Method", "SCAN")]
    assert "SCAN" in str(root.answer("OPTIONS", "secret/metadata/", headers=headers).headers)
    paths = root.request("GET", "secret/metadata/app?help=1")["openapi"]["paths"]
    assert "scan" in [parameter["name"] for item in paths.values() for parameter in item["get"]["parameters"]]


@pytest.mark.parametrize("capabilities", ["list", "scan", "list scan"])
def test_commands_find_the_same_names_and_cause_no_refusal(root, capabilities):
    user, command = holder(root, rule("secret/metadata/app/*", capabilities)), CommandLine(root.server)
    before = (root.answer("LIST", "sys/policies/explain").json).get("data")
    for words in (["secret/app"], ["-mount=secret", "app"]):
        assert command.json("kv list", "-recursive", *words, VAULT_TOKEN=user.token) == ["db", "eu/db"]
    assert command.json("kv find", "secret/app", "eu", VAULT_TOKEN=user.token)[0]["key"] == "secret/app/eu/db"
    assert (root.answer("LIST", "sys/policies/explain").json).get("data") == before


def test_root_and_the_preset_administrator_are_offered_a_scan(root):
    preset = Path(__file__).parents[3].joinpath("Deploy/Helm/coffer/preset/administrators.hcl").read_text()
    administrator = holder(root, preset.split("END")[1])
    offers = [each.read("sys/internal/ui/mounts/secret/app").get("scan") for each in (root, administrator)]
    assert offers == ["complete", "complete"]
    names = CommandLine(root.server).json("kv list", "-recursive", "secret/app", VAULT_TOKEN=root.token)
    assert names == ["db", "eu/db"]


def test_a_command_warns_of_denied_folders(root):
    user = holder(root, rule("secret/metadata/*", "scan"), rule("secret/metadata/hr/*", "deny"))
    for folder, warns in (("secret", True), ("secret/app", False)):
        result = CommandLine(root.server).run("kv", "list", "-recursive", folder, VAULT_TOKEN=user.token)
        assert "eu/db" in result.stdout and "hr" not in result.stdout
        assert ("skipped" in result.stderr) == warns


@pytest.mark.long
def test_a_scan_passes_http2_a_standby_and_the_proxy(servers, tmp_path):
    tls = ServerCertificate(tmp_path, ["127.0.0.1"])
    leader = servers.start(tls=tls)
    standby, root = servers.start(node="two", joins=leader, tls=tls), Client(leader, leader.root)
    root.write("sys/mounts/kv", type="kv")
    root.write("kv/a/b", a="b")
    # A standby forwards the requests of this token, because their number is stored.
    counted = root.login("auth/token/create", num_uses=9).token

    def scan(url, token):
        words = [find("curl"), "-s", "--cacert", tls.authority, "-X", "SCAN", "-H", f"X-Vault-Token: {token}"]
        result = subprocess.run([*words, "-w", " %{http_version}", url + "/v1/kv"], capture_output=True, text=True)
        return '"keys":["a/b"]' in result.stdout, result.stdout.split()[-1]

    eventually(lambda: scan(standby.url, root.token) == (True, "2"), "the standby serves")
    assert scan(standby.url, counted) == (True, "2")
    address = f"127.0.0.1:{free_port()}"
    (tmp_path / "proxy.hcl").write_text(
        f'vault {{\naddress = "{leader.url}"\nca_cert = "{tls.authority}"\n}}\ncache {{}}\n'
        f'listener "tcp" {{\naddress = "{address}"\ntls_disable = true\n}}\n'
    )
    with Background([leader.binary, "proxy", "-config=proxy.hcl"], {}, tmp_path):
        eventually(lambda: scan(f"http://{address}", root.token)[0], "the proxy serves")
