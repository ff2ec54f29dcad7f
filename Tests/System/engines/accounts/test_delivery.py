"""The agent and the operator deliver credentials of each engine, and follow the rotation of static roles.

The transcripts do the same for PostgreSQL.
"""

import contextlib
import json

import pytest

from harness.engines import ENGINES
from harness.programs import Missing

from ..api import API
from .consumers import Agent, Operator, Source

pytestmark = [pytest.mark.long, pytest.mark.timeout(900)]

KINDS = ["mysql", "redis", "mongodb", "rabbitmq", "ldap", "kubernetes", "aws"]
# For each engine: the path of a static role, its settings, the path of its credentials, and the field that changes.
STATIC_ROLES = {
    "ldap": (
        "static-role/deploy",
        {"username": "deploy", "dn": "uid=deploy,ou=services,dc=example,dc=com", "rotation_period": "5s"},
        "static-cred/deploy",
        "password",
    ),
    "aws": (
        "static-roles/backup",
        {"username": "backup", "rotation_period": "1m"},
        "static-creds/backup",
        "access_key",
    ),
}


class Sources(dict):
    """By name. Asking for one whose system is not installed skips the test."""

    def __missing__(self, name):
        raise Missing(f"the system for {name} is missing")


@pytest.fixture(scope="module")
def api(private_network, module_servers):
    return API(module_servers.start(dev=True))


@pytest.fixture(scope="module")
def sources(api):
    """The policy `app` allows them."""
    with contextlib.ExitStack() as closing:
        found = Sources()
        for kind in KINDS:
            try:
                engine = ENGINES[kind]()
            except Missing:
                continue
            closing.callback(engine.system.remove)
            engine.enable(api.server)
            found[kind] = Source(kind, engine, "creds/app", engine.account)
            if kind in STATIC_ROLES:
                role, settings, path, field = STATIC_ROLES[kind]
                api.write(f"{kind}/{role}", **settings)
                found[f"{kind}-static"] = Source(f"{kind}-static", engine, path, field)
        rights = {source.full_path: "update" if source.parameters else "read" for source in found.values()}
        rights |= {"sys/leases/renew": "update", "sys/leases/revoke": "update"}
        policy = {"path": {path: {"capabilities": [right]} for path, right in rights.items()}}
        api.write("sys/policies/acl/app", policy=json.dumps(policy))
        yield found


@pytest.fixture(scope="module")
def agent(api, sources):
    with contextlib.closing(Agent(api, sources.values())) as started:
        yield started


@pytest.fixture(scope="module")
def operator(api, sources):
    """It runs in the cluster of the Kubernetes engine."""
    with contextlib.closing(Operator(api, sources["kubernetes"].engine.system)) as started:
        started.apply(sources.values())
        yield started


@pytest.fixture(params=["agent", "operator"])
def consumer(request, sources):
    return request.getfixturevalue(request.param)


def await_account(consumer, source):
    consumer.eventually(lambda: consumer.delivered(source) in source.engine.system.users(), "delivers an account")


@pytest.mark.parametrize("kind", KINDS)
def test_an_account_is_delivered(consumer, sources, kind):
    await_account(consumer, sources[kind])


@pytest.mark.parametrize("kind", STATIC_ROLES)
def test_static_credentials_are_delivered_and_follow_their_rotation(api, consumer, sources, kind):
    source = sources[f"{kind}-static"]

    def current():
        """What was delivered, if the server has the same."""
        delivered = consumer.delivered(source)
        return delivered if delivered == api.read(source.full_path)[source.field] else None

    first = consumer.eventually(current, "delivers the credentials")
    consumer.eventually(lambda: current() not in (None, first), "follows the rotation")


@pytest.mark.parametrize("kind", KINDS)
def test_the_operator_revokes_the_account_of_a_deleted_resource(agent, operator, sources, kind):
    source = sources[kind]
    await_account(agent, source)
    await_account(operator, source)
    operator.cluster.kubectl("delete", "vaultdynamicsecret", source.name, "--wait=false")
    operator.eventually(lambda: source.engine.system.users() == {agent.delivered(source)}, "revokes its account")
