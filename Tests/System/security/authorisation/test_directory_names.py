"""The way in which somebody types a name takes no policy away, and an edited entry adds none."""

import contextlib
import subprocess
import urllib.parse

import pytest

from harness.client import Client
from harness.directory import ROOT, Directory
from harness.waiting import HANG_LIMIT

CHANGES = f"""
dn: cn=contractors,ou=groups,{ROOT}
objectClass: posixGroup
cn: contractors
gidNumber: 1
memberUid: ann

dn: uid=ann,ou=people,{ROOT}
changetype: modify
add: mail
mail: ann@example.com

dn: uid=bo,ou=people,{ROOT}
changetype: modify
replace: cn
cn: ann
"""
SEARCHING = {"binddn": f"cn=vault,{ROOT}", "bindpass": "vault-pw", "userattr": "uid", "userfilter": ""}
BY_MAIL = SEARCHING | {"userfilter": "(|(uid={{.Username}})(mail={{.Username}}))"}
BY_OTHER_ATTRIBUTE = SEARCHING | {"userattr": "cn", "userfilter": "(uid={{.Username}})"}
BINDING = SEARCHING | {"binddn": "", "bindpass": ""}


@pytest.fixture(scope="module")
def policies(module_servers):
    def of_login(settings, name, password):
        places = {"url": directory.url, "userdn": f"ou=people,{ROOT}", "groupdn": f"ou=groups,{ROOT}"}
        root.write("auth/ldap/config", **places, **settings)
        response = root.request("POST", f"auth/ldap/login/{urllib.parse.quote(name)}", {"password": password})
        return response["auth"]["token_policies"]

    with contextlib.ExitStack() as stack:
        directory = Directory()
        stack.callback(directory.remove)
        command = ["ldapadd", "-x", "-H", directory.url, "-D", f"cn=admin,{ROOT}", "-w", "admin-pw"]
        subprocess.run(command, input=CHANGES, text=True, check=True, timeout=HANG_LIMIT)
        server = module_servers.start(dev=True)
        root = Client(server, server.root)
        root.write("sys/auth/ldap", type="ldap")
        root.write("auth/ldap/groups/contractors", policies="of-group")
        root.write("auth/ldap/users/ann", policies="of-user")
        yield of_login


@pytest.mark.parametrize("settings", [SEARCHING, BINDING, BY_OTHER_ATTRIBUTE])
@pytest.mark.parametrize("name", ["ANN", "\N{FULLWIDTH LATIN SMALL LETTER A}nn"])
def test_another_spelling_gets_the_same_policies(policies, settings, name):
    assert policies(settings, name, "ann-pw") == ["default", "of-group", "of-user"]


def test_a_mail_address_gets_the_policies_of_the_name(policies):
    assert policies(BY_MAIL, "ann@example.com", "ann-pw") == ["default", "of-group", "of-user"]


def test_a_name_that_leads_to_somebody_else_gives_nothing(policies):
    assert policies(BY_OTHER_ATTRIBUTE, "bo", "bo-pw") == ["default"]
