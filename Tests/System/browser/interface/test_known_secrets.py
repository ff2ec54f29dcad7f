"""A secret that an offboarded person knows stays due until its values change, or somebody says that they need not."""

from harness.waiting import eventually

from . import contents
from .test_people import SECRET, entity_of


def test_a_change_of_another_field_does_not_end_the_mark(site, person):
    def known():
        return {key: row["known_fields"] for key, row in root.read("secret/rotation?list=true")["key_info"].items()}

    root = site.root
    contents.add_audit_log(site)
    ann, _ = contents.add_on_call(root)
    values = {"host": "db.example", "port": "1", "password": "s3cret"}
    root.write(SECRET, data=values)
    root.write("secret/metadata/db", custom_metadata={"owner": "shop"})
    root.write("identity/group/name/on-call", policies=["db-admin"])
    ann.read(SECRET)
    root.write(SECRET, data=values | {"port": "2"})
    person.log_in(to=f"/ui/access/people/{entity_of(ann)}")
    person.press("Offboard")
    person.confirm("Offboard")
    person.await_text("Checked: ann cannot log in")
    assert known() == {"db": ["host", "password"]}
    root.write(SECRET, data=values | {"port": "3"})
    person.go("/ui/secrets/secret/db")
    person.await_text("Somebody may still know: host, password.")
    root.write(SECRET, data=values | {"port": "3", "password": "new"})
    assert known() == {"db": ["host"]}
    person.go("/ui/secrets/secret/db")
    person.press("Mark as done")
    person.await_text("These fields have not changed: host.")
    person.confirm("Mark as done")
    eventually(lambda: known() == {}, "the mark has ended")
    person.await_gone("Somebody may still know")
    assert root.read("secret/metadata/db")["custom_metadata"] == {"owner": "shop"}
