"""The map draws what requests get, also where the text of a rule suggests something else."""

import pytest

from data.stored.archives import HERE, StoredNode, unpack
from harness import people
from harness.client import Client

from .test_answers import paths
from .test_environments import api_calls

RULE = 'path "secret/%s" { capabilities = ["%s"] }\n'
NO_EFFECT = "The rule has no effect"


@pytest.fixture
def root(site):
    site.root.write("sys/auth/userpass", type="userpass")
    for key in ("infrastructure/db", "blog/prod", "wiki/db", "people/ann/db", "people/bob/db"):
        site.root.write("secret/data/" + key, data={"a": "1"})
    return site.root


def ann_with(root, *rules):
    root.write("sys/policies/acl/team", policy="".join(RULE % one for one in rules))
    return people.person(root, "ann", "team")


def ends(person, query, **login):
    """Who is drawn with what, without the stops between."""
    person.log_in(to="/ui/access/map?" + query, **login)
    return {(stops[0], stops[-1]) for stops in (path.split(" > ") for path in paths(person))}


def test_a_deny_without_data_is_a_mistake(binary, servers, site, person, tmp_path):
    # Only stored data can have such a rule.
    kept = unpack(HERE / "98e6e4b-traps.tar.gz", tmp_path)
    node = StoredNode(binary, kept, "data", "node1")
    servers.callback(node.remove)
    node.start(flags=[f"-restore={kept}/traps.snap"])
    root, person.address = Client(node, node.root), site.address_of(node)
    root.write("sys/auth/userpass", type="userpass")
    ann = people.person(root, "ann", "most")
    assert ann.read("secret/data/payroll")
    expected = {("ann", "secret/: read"), ("ann", f"secret/payroll: {NO_EFFECT}")}
    assert ends(person, f"person={ann.entity}", token=node.root) == expected
    assert "secret/data/payroll" in person.text and "Denied" not in person.text
    person.follow(f"/ui/access/people/{ann.entity}")
    person.await_text("These rules have no effect")
    assert "Denied" not in person.text


def test_a_deny_that_loses_is_no_denial(root, person):
    ann = ann_with(root, ("data/blog/*", "read"), ("data/+/prod", "deny"))
    assert ann.read("secret/data/blog/prod")
    expected = {("ann", "secret/blog/prod: read"), ("ann", f"secret/blog/prod: {NO_EFFECT}")}
    assert ends(person, "path=secret/blog/prod") == expected


def test_a_grant_without_data_is_no_access(root, person):
    ann_with(root, ("wiki/*", "read")).is_refused("GET", "secret/data/wiki/db")
    assert ends(person, "path=secret/wiki/") == {("ann", f"secret/wiki/: {NO_EFFECT}")}


def test_a_template_leads_each_person_to_their_own_folder(root, person):
    ann = ann_with(root, ("data/people/{{identity.entity.name}}/*", "read"))
    people.person(root, "bob", "team").is_refused("GET", "secret/data/people/ann/db")
    assert ann.read("secret/data/people/ann/db")
    assert ends(person, "path=secret/people/ann") == {("ann", "secret/people/ann/: read")}


def test_deleting_metadata_is_drawn(root, person):
    ann_with(root, ("metadata/wiki/*", "delete")).request("DELETE", "secret/metadata/wiki/db")
    assert ends(person, "path=secret/wiki/") == {("ann", "secret/wiki/: delete for good")}


def test_an_orphan_token_is_drawn_with_few_requests(root, person):
    for number in range(12):
        root.write(f"sys/policies/acl/p{number}", policy=RULE % ("data/wiki/*", "read"))
    orphan = root.login("auth/token/create-orphan", policies=["p0"], display_name="backup")
    assert orphan.read("secret/data/wiki/db")
    person.log_in(to="/ui/access/policies")
    person.await_text("p11")
    before = len(api_calls(person))
    person.follow("/ui/access/map?path=secret/wiki/db")
    assert paths(person) == {"token-backup > Directly > p0 > secret/wiki/db: read"}
    assert len(api_calls(person)) - before <= 5, api_calls(person)[before:]


def test_names_a_parent_group_as_such_and_shows_long_names_in_full(site, person):
    root = site.root
    root.write("secret/data/db", data={"password": "s3cret"})
    names = [f"read-secret-billing-production-payments-{end}" for end in ("database", "mail")]
    for name in names:
        root.write(f"sys/policies/acl/{name}", policy='path "secret/data/db" { capabilities = ["read"] }')
    ann, bob = (root.write("identity/entity", name=name)["id"] for name in ("ann", "bob"))
    inner = root.write("identity/group", name="inner", member_entity_ids=[ann])["id"]
    outer = root.write(
        "identity/group", name="outer", policies=names, member_entity_ids=[bob], member_group_ids=[inner]
    )
    assert root.read(f"identity/entity/id/{ann}")["inherited_group_ids"] == [outer["id"]]
    root.write("sys/auth/approle", type="approle")
    root.write("auth/approle/role/job", token_policies=names)

    person.log_in(to="/ui/access/applications/approle/job")
    person.await_text(names[0])
    cut = """return [...document.querySelectorAll('.stop.of-policy')].map(stop => [stop.querySelector('b').innerText,
      [stop, stop.querySelector('b')]
        .some(one => one.scrollWidth > one.clientWidth || one.scrollHeight > one.clientHeight)])"""
    assert sorted(person.run(cut)) == [[name, False] for name in names]

    person.follow("/ui/secrets/secret/db")
    person.await_text("outer, through a subgroup")
    person.act("click", "Access", "[role=tab]")
    person.element("Remove access: ann")
    rows = """return Object.fromEntries([...document.querySelectorAll('tbody tr:has(.sources)')]
      .map(row => [row.cells[0].innerText.trim(), row.querySelector('.sources').innerText]))"""
    sources = person.run(rows)
    assert (sources["ann"], sources["bob"]) == ("Group outer, through a subgroup", "Group outer")
