"""The lists of certificates, leases, shares, ages of secrets and audit entries."""

import time
from urllib.parse import urlencode

import pytest

from harness.client import Client

SHARES = "sys/wrapping/shares"
EVERYTHING = 'path "*" { capabilities = ["create", "read", "update", "list", "sudo"] }\n'


@pytest.fixture
def root(servers):
    server = servers.start(dev=True)
    return Client(server, server.root)


def holder(root, name, policy="# nothing", denied=(), **settings):
    policy += "".join(f'path "{path}" {{ capabilities = ["deny"] }}\n' for path in denied)
    root.write("sys/policies/acl/" + name, policy=policy)
    return root.login("auth/token/create", policies=[name], display_name=name, **settings)


def rows(client, path, limit=2):
    found, after = {}, ""
    while True:
        data = client.request("LIST", f"{path}?{urlencode({'limit': limit, 'after': after})}")["data"]
        assert len(data["keys"]) <= limit and not found.keys() & data["keys"]
        found |= data["key_info"]
        if not (after := data["next"]):
            return found


def add_pki(root):
    root.write("sys/mounts/pki", type="pki")
    root.write("pki/root/generate/internal", common_name="CA", ttl="700h", key_type="ec")
    for role in ("web", "hidden"):
        root.write("pki/roles/" + role, allow_any_name=True, key_type="ec", ttl="1h", generate_lease=True)


def test_ages_cover_all_folders_but_not_what_is_denied(root):
    names = ["a", "a-b", "a/b", "a/c/d", "a/c/e", "a0", "closed", "hr/a", "hr/pay", "ö/x"]
    for name in [*names, "deleted"]:
        root.write("secret/data/" + name.replace("ö", "%C3%B6"), data={})
    root.request("DELETE", "secret/data/deleted")
    root.write("secret/metadata/a", custom_metadata={"owner": "ann", "rotation_interval": "1h"})
    for limit in (1, 3, 1000):
        assert list(found := rows(root, "secret/ages", limit)) == names
    assert found["a"]["owner"] == "ann" and found["a"]["due"] and not found["a0"]["due"]
    assert found["a0"]["rotated"] == root.read("secret/data/a0")["metadata"]["created_time"]
    ann = holder(root, "ann", EVERYTHING, ["secret/metadata/hr/", "secret/metadata/closed"])
    assert list(rows(ann, "secret/ages", 1)) == [*names[:6], "ö/x"]
    answer = ann.request("LIST", "secret/ages?after=hr/a")
    assert answer["data"]["keys"] == ["ö/x"] and answer["warnings"]
    root.is_refused("LIST", "secret/ages?limit=0", status=400, error="limit")


def test_certificates_have_names_and_revocations(root):
    add_pki(root)
    one, other = (root.write("pki/issue/web", common_name=name, ip_sans="10.0.0.1")["serial_number"] for name in "ab")
    revoked = root.write("pki/revoke", serial_number=one)["revocation_time_rfc3339"]
    found = rows(root, "pki/certs/detailed")
    assert (found[one]["alt_names"], found[one]["revocation_time"]) == (["a", "10.0.0.1"], revoked)
    assert (found[other]["issuer"], found[other]["revocation_time"]) == ("CA", None)
    [issuer] = root.request("LIST", "pki/issuers/detailed")["data"]["key_info"].values()
    assert issuer["is_default"] and found[issuer["serial_number"]]["is_issuer"]
    holder(root, "ann", EVERYTHING, ["pki/certs/"]).is_refused("LIST", "pki/certs/detailed")


def test_leases_are_for_their_holders_and_for_operators(root):
    add_pki(root)
    ann = holder(root, "ann", 'path "*" { capabilities = ["update", "list"] }')
    own = {ann.request("POST", "pki/issue/web", {"common_name": name})["lease_id"] for name in "abc"}
    other = root.request("POST", "pki/issue/hidden", {"common_name": "d"})["lease_id"]
    assert rows(ann, "sys/leases/self").keys() == own
    assert ann.login("auth/token/create", type="batch").answer("LIST", "sys/leases/self").status == 404
    ann.is_refused("LIST", "sys/leases/detailed")
    found = rows(root, "sys/leases/detailed")
    assert found.keys() == own | {other} and {found[lease]["holder"] for lease in own} == {"token-ann"}
    operator = holder(root, "operator", EVERYTHING, ["sys/leases/lookup/pki/issue/hidden/*", "sys/leases/self"])
    assert rows(operator, "sys/leases/detailed").keys() == own
    operator.is_refused("LIST", "sys/leases/self")


def share(sender, description, ttl="1h"):
    token = sender.request("POST", "sys/wrapping/wrap", {"a": "b"}, [("X-Vault-Wrap-TTL", ttl)])["wrap_info"]["token"]
    return token, sender.write(SHARES, token=token, description=description)["id"]


def test_shares_notice_every_way_to_end(root):
    ends = [
        ("expired", lambda token, _: None),
        ("waiting", lambda token, _: Client(root.server, token).write("sys/wrapping/lookup")),
        ("opened", lambda token, _: Client(root.server, token).write("sys/wrapping/unwrap")),
        ("opened", lambda token, _: Client(root.server, token).read("cubbyhole/response")),
        ("opened", lambda token, _: root.write("sys/wrapping/unwrap", token=token)),
        ("opened", lambda token, _: root.write("sys/wrapping/rewrap", token=token)),
        ("withdrawn", lambda token, _: root.write("auth/token/revoke", token=token)),
        ("withdrawn", lambda _, number: root.write(SHARES + "/withdraw", id=number)),
    ]
    made = []
    for state, end in ends:
        made.append(share(root, state, "3s" if state == "expired" else "1h"))
        end(*made[-1])
    time.sleep(3)
    found = root.request("LIST", SHARES)["data"]["key_info"]
    assert [found[number]["state"] for _, number in made] == [state for state, _ in ends]
    assert found[made[4][1]]["end_time"] and not any(token in str(found) for token, _ in made)
    root.is_refused("POST", SHARES + "/withdraw", {"id": made[2][1]}, 400, "already been opened")
    root.is_refused("POST", "sys/wrapping/unwrap", {"token": made[-1][0]}, 400, "not valid")


def test_shares_belong_to_the_person_who_sent_them(root):
    root.write("sys/auth/userpass", type="userpass")
    root.write("auth/userpass/users/ann", password="pw")
    ann, again = (root.login("auth/userpass/login/ann", password="pw") for _ in range(2))
    token, number = share(ann, "note")
    ann.write("auth/token/revoke-self")
    bob = holder(root, "bob")
    assert bob.answer("LIST", SHARES).status == 404
    bob.is_refused("POST", SHARES + "/withdraw", {"id": number}, 400, "no share")
    bob.is_refused("POST", SHARES, {"token": token}, 400, "already tracked")
    bob.is_refused("POST", SHARES, {"token": again.token}, 400, "not valid")
    holder(root, "cy", no_default_policy=True).is_refused("LIST", SHARES)
    barred = holder(root, "dee", EVERYTHING, [SHARES])
    for path in (SHARES, SHARES + "/"):
        barred.is_refused("LIST", path)
    barred.is_refused("POST", SHARES, {"token": token})
    assert again.request("LIST", SHARES)["data"]["key_info"][number]["state"] == "waiting"


@pytest.mark.long
def test_a_sender_has_a_limited_number_of_shares(root):
    numbers = [share(root, "")[1] for _ in range(500)]
    with pytest.raises(AssertionError, match="still waiting"):
        share(root, "")
    root.write(SHARES + "/withdraw", id=numbers.pop(7))
    numbers.append(share(root, "")[1])
    assert set(root.request("LIST", SHARES)["data"]["keys"]) == set(numbers)


def test_audit_entries_come_newest_first_and_without_values(root, tmp_path):
    assert root.write("sys/audit-entries")["devices"] == []
    log = tmp_path / "audit.log"
    log.write_text("no entry\n")
    root.write("sys/audit/file", type="file", options={"file_path": str(log), "log_raw": "true"})
    paths = [f"secret/data/{name}" for name in ("a", "a*", "ab", "b,c")]
    for path in paths:
        # Lines cross the borders of what the server reads at a time.
        root.write(path, data={"password": "pa55" * 10_000})
    holder(root, "ann", 'path "sys/*" { capabilities = ["update"] }').is_refused("POST", "sys/audit-entries", {})

    def find(**query):
        pages = [root.write("sys/audit-entries", limit=1, **query)]
        while pages[-1]["next"]:
            pages.append(root.write("sys/audit-entries", limit=1, after=pages[-1]["next"], **query))
        assert "pa55" not in str(pages) and sum(page["skipped_lines"] for page in pages) == 1
        return [entry["path"] for page in pages for entry in page["entries"]]

    assert find(search="CREATE secret/") == paths[::-1]
    assert find(paths=[paths[1], paths[3]]) == [paths[3], paths[1]]
    assert find(denied=True) == ["sys/audit-entries"]
    assert find(entity_id="nobody") == []
    cursor = root.write("sys/audit-entries", limit=1)["next"]
    log.rename(tmp_path / "old.log")
    log.write_text("another file\n")
    root.is_refused("POST", "sys/audit-entries", {"after": cursor}, 400, "rotated")


def test_dependents_of_a_token_are_its_own_children_and_leases(root):
    add_pki(root)
    parent = holder(root, "parent", EVERYTHING)
    accessor = parent.read("auth/token/lookup-self")["accessor"]
    children = {parent.request("POST", "auth/token/create", {})["auth"]["accessor"] for _ in range(100)}
    parent.login("auth/token/create-orphan")
    lease = parent.request("POST", "pki/issue/web", {"common_name": "a.test"})["lease_id"]
    root.write("pki/issue/web", common_name="b.test")
    found = root.write("sys/token-dependents", accessor=accessor)
    assert {one["accessor"] for one in found["children"]} == children and not found["truncated"]
    assert [one["lease_id"] for one in found["leases"]] == [lease] and found["token"]["accessor"] == accessor
    parent.login("auth/token/create")
    found = root.write("sys/token-dependents", accessor=accessor)
    assert len(found["children"]) == 100 and found["truncated"]
    without_sudo = holder(root, "other", 'path "*" { capabilities = ["update"] }')
    without_sudo.is_refused("POST", "sys/token-dependents", {"accessor": accessor})
    parent.write("auth/token/revoke-self")
    assert root.write("sys/token-dependents", accessor=accessor)["token"] is None
