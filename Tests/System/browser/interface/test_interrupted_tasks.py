"""Tasks about people, while responses get lost and others change the same objects."""

import pytest

from .site import Site
from .test_keyboard import ENTER

# The server performs each matching write, or with `isSent` false does not, and the page gets no response.
LOSE = """const [path, isSent, staysAway] = arguments, send = window.sendForReal ??= fetch;
  let isAway = false;
  window.fetch = async (url, options) => {
    const isLost = url.includes(path) && options.method !== 'GET';
    if (!isLost && !isAway) return send(url, options);
    if (!isAway && isSent) await send(url, options);
    isAway = staysAway;
    throw new TypeError('Failed to fetch') }"""


def lose_responses(person, path, is_sent=True, stays_away=False):
    person.await_quiet()
    person.run(LOSE, path, is_sent, stays_away)


def reconnect(person):
    person.run("window.fetch = sendForReal")


@pytest.fixture(scope="module")
def site(module_servers, pytestconfig):
    site = Site(module_servers, pytestconfig.getoption("disk"))
    site.root.write("sys/auth/approle", type="approle")
    site.root.write("sys/auth/userpass", type="userpass")
    site.root.write("sys/policies/acl/reader", policy='path "secret/data/db" { capabilities = ["read"] }')
    return site


def add_people(root, *names):
    return [root.write("identity/entity", name=name)["id"] for name in names]


def has_policy(root, name):
    return root.answer("GET", f"sys/policies/acl/{name}").status == 200


def test_a_lost_response_leaves_no_name_without_its_policy(site, person):
    root, role = site.root, "auth/approle/role/job"
    root.write(role, token_policies="reader")
    for name in "abc":
        root.write(f"secret/data/{name}", data={"key": "s3cret"})
    person.log_in(to="/ui/access/applications/approle/job")

    def give(name, **loss):
        person.press("Give access")
        lose_responses(person, role, **loss)
        person.fill("Secret or folder", f"secret/{name}" + ENTER)

    give("a")
    person.await_text("Checked: from its next login, job can read secret/a")
    assert "read-secret-a" in root.read(role)["token_policies"] and has_policy(root, "read-secret-a")
    person.confirm("Close")

    give("b", stays_away=True)
    person.await_text("it is unknown whether the change is complete. Nothing was undone")
    assert "read-secret-b" in root.read(role)["token_policies"] and has_policy(root, "read-secret-b")
    reconnect(person)
    person.confirm("Give access")
    person.await_text("can already read")
    person.confirm("Close")

    # This write could still be on its way.
    give("c", is_sent=False)
    person.await_text("read-secret-c was created for this, and stays")
    assert "read-secret-c" not in root.read(role)["token_policies"] and has_policy(root, "read-secret-c")


@pytest.mark.parametrize(("name", "path"), [("una", "identity/entity"), ("ute", "users/ute")])
def test_a_colleague_is_added_in_full_although_a_response_is_lost(site, person, name, path):
    person.log_in(to="/ui/access/people")
    person.press("Add a colleague")
    lose_responses(person, path)
    person.fill("Username", name + ENTER)
    person.await_text("a login with the password works")
    colleague = site.root.login(f"auth/userpass/login/{name}", password=person.value("Password"))
    assert colleague.read("auth/token/lookup-self")["entity_id"] == site.root.read(f"identity/entity/name/{name}")["id"]


def test_the_preview_of_a_group_is_about_what_is_saved(site, person):
    root = site.root
    ann, bob, cleo, dan, eve = add_people(root, "ann", "bob", "cleo", "dan", "eve")
    group = root.write("identity/group", name="readers", policies=["reader"], member_entity_ids=[ann, bob])["id"]
    path = f"identity/group/id/{group}"

    def preview():
        person.element("Save the change")
        cards = person.run("return [...instruments.topLayer().querySelectorAll('.card')].map(card => card.innerText)")
        return {tuple(card.splitlines()[:2]) for card in cards if "secret/data/db" in card}

    person.log_in(to=f"/ui/access/people/group/{group}")
    person.press("Edit")
    person.press("dan")
    person.press("eve")
    root.write(path, member_entity_ids=[ann, cleo])
    person.press("Save")
    assert preview() == {("dan, eve", "Gains")}
    root.write(path, member_entity_ids=[ann, cleo, eve])
    person.confirm("Save the change")
    assert preview() == {("dan", "Gains")}
    person.confirm("Save the change")
    person.await_text("Saved readers")
    assert set(root.read(path)["member_entity_ids"]) == {ann, cleo, dan, eve}


def test_nothing_is_changed_for_what_is_deleted_meanwhile(site, person):
    root = site.root
    root.write("secret/data/db", data={"key": "s3cret"})
    root.write("auth/userpass/users/left", password="pa55")
    group = root.write("identity/group", name="gone")["id"]
    lists = ("sys/policies/acl", "identity/entity/id", "identity/entity-alias/id")
    before = [root.answer("LIST", path).json.get("data") for path in lists]
    person.log_in(to="/ui/access/people")
    person.press("Actions for left")
    person.press("Give access")
    root.request("DELETE", "auth/userpass/users/left")
    person.fill("Secret or folder", "secret/db" + ENTER)
    person.await_text("Somebody has deleted left")
    person.confirm("Cancel")

    person.follow(f"/ui/access/people/group/{group}")
    person.press("Edit")
    person.press("reader")
    root.request("DELETE", f"identity/group/id/{group}")
    person.press("Save")
    person.await_text("Somebody has deleted gone")
    person.confirm("Cancel")
    person.press("Edit")
    person.await_text("Somebody has deleted gone")
    assert [root.answer("LIST", path).json.get("data") for path in lists] == before
    assert root.answer("GET", "identity/group/name/gone").status == 404


def test_the_preview_of_a_role_is_about_what_is_saved(site, person):
    root, role = site.root, "auth/approle/role/edited"
    root.write(role, token_policies="reader,old")
    person.log_in(to="/ui/access/logins/approle/role/edited")
    person.run("""const send = window.fetch;
      window.fetch = (address, options) => {
        if (address.endsWith('/policies/preview')) window.previewed ??= JSON.parse(options.body).changes[0].data;
        return send(address, options);
      }""")
    person.press("Remove old")
    root.write(role, token_policies="reader,old,theirs")
    person.press("Save")
    previewed = person.wait("no preview", lambda: person.run("return window.previewed"))
    assert sorted(previewed["token_policies"]) == ["reader", "theirs"]
