"""Forms whose object somebody else deletes, moves, destroys or hides while they are open."""

from . import contents

VALUES = {"user": "shop", "password": "pa55", "host": "db"}
WRITER = '"create", "read", "update", "list"'


def allow(site, *rules):
    policy = "".join(f'path "{path}" {{ capabilities = [{capabilities}] }}\n' for path, capabilities in rules)
    site.root.write("sys/policies/acl/own", policy=policy)


def token_with(site, *rules):
    allow(site, *rules)
    return site.root.login("auth/token/create", policies=["own"]).token


def add_port(person, path):
    person.follow(f"/ui/secrets/{path}?edit")
    person.press("Add field")
    person.keys("port\ue004" + "5432")


def save_all(person, news):
    person.press("Save")
    assert news in person.dialog and "user" in person.dialog and "port" in person.dialog
    person.confirm("Save all fields")
    person.await_gone("Review changes")
    assert "Merged" not in person.text


def test_a_secret_that_is_gone_is_saved_whole_and_only_after_a_question(site, person):
    root, whole = site.root, VALUES | {"port": "5432"}
    root.write("sys/mounts/older", type="kv", options={"version": "1"})
    root.write("older/db", **VALUES)
    for name in ("replaced", "deleted", "moved", "patch/destroyed"):
        root.write("secret/data/" + name, data=VALUES)
    rules = [("secret/*", WRITER), ("older/*", WRITER), ("secret/data/patch/*", WRITER + ', "patch"')]
    person.log_in(token_with(site, *rules), to="/ui/secrets/")
    person.await_quiet()

    add_port(person, "secret/replaced")
    root.write("secret/data/replaced", data={"user": "other"})
    root.request("DELETE", "secret/data/replaced")
    save_all(person, "Version 2, the newest one, was deleted")
    add_port(person, "secret/deleted")
    root.request("DELETE", "secret/data/deleted")
    save_all(person, "Version 1, the newest one, was deleted")
    add_port(person, "secret/patch/destroyed")
    root.write("secret/destroy/patch/destroyed", versions=[1])
    save_all(person, "Version 1, the newest one, was destroyed")

    add_port(person, "secret/moved")
    root.request("DELETE", "secret/metadata/moved")
    person.press("Save")
    person.confirm("Cancel")
    person.await_text("Nothing was saved")
    assert root.answer("GET", "secret/metadata/moved").status == 404
    save_all(person, "moved or deleted")
    for name in ("replaced", "deleted", "moved", "patch/destroyed"):
        assert root.read("secret/data/" + name)["data"] == whole

    add_port(person, "older/db")
    root.request("DELETE", "older/db")
    save_all(person, "moved or deleted")
    assert root.read("older/db") == whole


def test_a_secret_that_became_unreadable_is_replaced_only_on_purpose(site, person):
    site.root.write("secret/data/db", data=VALUES)
    person.log_in(token_with(site, ("secret/*", WRITER)), to="/ui/secrets/")
    person.await_quiet()
    add_port(person, "secret/db")
    site.root.write("secret/data/db", data={"user": "other"})
    allow(site, ("secret/*", '"update"'))
    save_all(person, "You may no longer read")
    assert site.root.read("secret/data/db")["data"] == VALUES | {"port": "5432"}


def test_an_untouched_form_does_not_empty_a_secret_that_it_cannot_show(site, person):
    site.root.write("secret/data/db", data=VALUES)
    person.log_in(token_with(site, ("secret/*", '"update"')), to="/ui/secrets/secret/db?edit")
    person.press("Save")
    person.await_quiet()
    assert site.root.read("secret/data/db")["data"] == VALUES
    assert "Type at least one field" in person.text


def test_the_grid_fills_from_any_column_and_keeps_the_fields_of_a_moved_secret(site, person):
    for stage in ("dev", "staging"):
        site.root.write("secret/data/shop/" + stage, data=VALUES | {"port": stage})
    site.root.write("secret/data/shop/prod", data=VALUES)
    person.log_in(to="/ui/secrets/secret/shop/?grid")
    person.press("Compare values")
    person.press("port in prod")
    site.root.request("DELETE", "secret/metadata/shop/prod")
    assert person.has("Fill from dev")
    person.press("Fill from dev")
    person.confirm("Save all fields")
    person.await_text("Saved port in prod")
    assert site.root.read("secret/data/shop/prod")["data"] == VALUES | {"port": "dev"}


def test_a_destroyed_version_is_not_called_restored(site, person):
    site.root.write("secret/data/db", data=VALUES)
    site.root.request("DELETE", "secret/data/db")
    person.log_in(to="/ui/secrets/secret/db")
    person.element("Undelete")
    site.root.write("secret/destroy/db", versions=[1])
    person.press("Undelete")
    assert "Version 1 cannot be restored" in person.dialog and "Restored" not in person.text
    assert site.root.answer("GET", "secret/data/db").status == 404


def test_details_roles_and_policies_say_what_happened(site, person):
    contents.add_staff(site)
    root, user, policy = site.root, "auth/userpass/users/ann", 'path "a" { capabilities = ["read"] }'
    root.write("secret/data/db", data=VALUES)
    root.write("sys/policies/acl/other", policy=policy)
    everything = ("*", WRITER + ', "sudo"')
    person.log_in(token_with(site, everything), to="/ui/secrets/secret/db?tab=details")
    person.press("Edit details")
    person.fill("Owner", "ann")
    root.request("DELETE", "secret/metadata/db")
    person.press("Save")
    assert "deleted or moved" in person.dialog
    assert root.answer("GET", "secret/metadata/db").status == 404
    person.confirm("Cancel")

    person.follow("/ui/access/logins/userpass/users/ann")
    person.fill("Password", "another")
    allow(site, everything, (user, '"update"'))
    person.press("Save")
    person.await_text("You may no longer read this")
    allow(site, everything)
    root.request("DELETE", user)
    person.press("Save")
    person.await_text("deleted or moved")
    assert root.answer("GET", user).status == 404

    person.follow("/ui/access/policies/other")
    person.confirm("Discard")
    person.act("value", "Text of other", "textarea", text=" # mine")
    allow(site, everything, ("sys/policies/acl/other", '"update"'))
    person.press("Save")
    assert "You may no longer read the policy" in person.dialog
    person.confirm("Save anyway")
    person.await_text("Saved")
    assert root.read("sys/policies/acl/other")["policy"] == policy + " # mine"


def test_a_version_before_the_destroyed_one_is_merged(site, person):
    site.root.write("secret/data/db", data=VALUES)
    person.log_in(to="/ui/secrets/")
    person.await_quiet()
    add_port(person, "secret/db")
    for fields in (VALUES | {"extra": "theirs"}, {"mistake": "x"}):
        site.root.write("secret/data/db", data=fields)
    site.root.write("secret/destroy/db", versions=[3])
    save_all(person, "Version 3, the newest one, was destroyed")
    assert site.root.read("secret/data/db")["data"] == VALUES | {"port": "5432", "extra": "theirs"}
    person.await_text("· destroyed")
