"""Machines that logged in to a Vault by `aws` and `gcp` log in to the new server with what they have.

`clouds.snap` is from a Vault with roles for machines, and `clouds.json` has their documents and nonces.
"""

import contextlib

import pytest

from harness.ports import free_port

from .clouds import Clouds, Google
from .recorded import HERE, facts
from .server import Server, migrate

KNOWN = facts("clouds")
ROOT_TOKEN = KNOWN["root_token"]


@pytest.fixture(scope="module")
def google(module_folder):
    return Google(module_folder)


@pytest.fixture(scope="module")
def new(binary, module_folder, google):
    data = module_folder / "data"
    result = migrate(binary, data, HERE / "clouds.snap", [KNOWN["key"]])
    assert result.returncode == 0, result.stderr
    with (
        contextlib.closing(Clouds(google, KNOWN["role_tag"])) as mock,
        Server(binary, module_folder, data, free_port()) as server,
    ):
        server.unseal([KNOWN["key"]])
        server.require("POST", "auth/aws/config/client", {"endpoint": mock.address}, ROOT_TOKEN)
        server.require("POST", "auth/gcp/config", {"custom_endpoint": {"api": mock.address}}, ROOT_TOKEN)
        yield server


def log_in(server, machine, role, nonce):
    return server.send("POST", "auth/aws/login", {"role": role, "nonce": nonce, **KNOWN["documents"][machine]})


def test_a_machine_of_aws_logs_in_with_its_nonce_and_keeps_its_entity(new):
    status, answer = log_in(new, "i-0web", "web", KNOWN["nonces"]["i-0web"])
    assert status == 200, answer
    assert answer["auth"]["policies"] == ["default", "shop"]
    entities = new.require("GET", "identity/entity/id?list=true", token=ROOT_TOKEN)["data"]["keys"]
    assert answer["auth"]["entity_id"] in entities
    assert len(entities) == 3


def test_another_program_on_the_machine_does_not_log_in(new):
    status, answer = log_in(new, "i-0web", "web", "other")
    assert (status, answer.get("errors")) == (400, ["client nonce mismatch"])


def test_a_machine_that_wanted_one_login_has_no_other(new):
    status, answer = log_in(new, "i-0one", "web", "")
    assert (status, answer.get("errors")) == (400, ["reauthentication is disabled"])


def test_the_tag_of_a_machine_still_counts(new):
    status, answer = log_in(new, "i-0tag", "tagged", KNOWN["nonces"]["i-0tag"])
    assert status == 200, answer
    assert answer["auth"]["policies"] == ["default", "dev"]


@pytest.mark.parametrize(("zone", "wanted"), [("europe-west3-a", 200), ("europe-west3-b", 400)])
def test_the_zone_of_a_machine_of_google_still_counts(new, google, zone, wanted):
    status, answer = new.send("POST", "auth/gcp/login", {"role": "plain", "jwt": google.token("plain", zone)})
    assert status == wanted, answer
