"""Pages that do several things: each part stays in reach of those who may use only that, and of old bookmarks."""

from . import contents

MENU = "return [...document.querySelectorAll('.nav a')].map(link => link.textContent)"


def holder(site, path, *capabilities):
    listed = ", ".join(f'"{one}"' for one in capabilities)
    site.root.write("sys/policies/acl/narrow", policy=f'path "{path}" {{ capabilities = [{listed}] }}')
    return site.root.login("auth/token/create", policies=["narrow"])


def refuse(site):
    """The ID of a refused read of secret/data/payroll."""
    answer = site.root.login("auth/token/create", policies=["default"]).answer("GET", "secret/data/payroll")
    return answer.headers["x-vault-request-id"]


def test_the_menu_has_at_most_20_entries(site, person):
    contents.add_pki(site)
    person.log_in()
    person.await_quiet()
    entries = set()
    for area in ("Access", "Operations", "Setup"):
        person.act("click", area, ".nav a")
        person.await_quiet()
        entries.update(person.run(MENU))
    assert {"Activity", "Applications", "Map"} <= entries and not {"Explain", "Refusals", "Old secrets"} & entries
    assert len(entries) <= 20, entries


def test_addresses_lead_to_their_content(site, person):
    contents.add_audit_log(site)
    site.root.write("sys/namespaces/team")
    site.root.write("secret/data/wifi", data={"a": "1"})
    request = refuse(site)
    question = "policies=default&operation=delete&path=secret%2Fdata%2Fa%20b"
    person.log_in()
    for address, text in (
        (f"access/map?explain&{question}", "Not allowed to delete secret/data/a b"),
        ("access/map?explain&everybody&path=secret/data/wifi", "Who can use"),
        ("access/map?explain", "As in the API"),
        (f"inventory/audit/{request}", "Not allowed to read secret/data/payroll"),
        ("inventory/audit?show=refusals&namespace=team", "Nothing was refused"),
        ("inventory/old-secrets", "secret/wifi"),
        ("inventory/audit?show=refusals", "tried to read secret/payroll"),
    ):
        person.go(f"/ui/{address}")
        person.await_text(text)
        person.await_path(f"/ui/{address}")
    assert "secret/wifi" not in person.text
    person.press("Only refusals")
    person.await_text("created secret/wifi")
    person.await_path("/ui/inventory/audit")


def test_somebody_who_may_only_ask_about_themselves_gets_explain(site, person):
    person.log_in(holder(site, "sys/policies/explain-self", "update").token)
    person.press("Access")
    person.fill("Path", "secret/data/payroll")
    assert "Explain" in person.run(MENU) and "Map" not in person.text
    person.act("click", "Explain", "form button")
    person.await_text("Not allowed to read secret/data/payroll")
    assert site.root.answer("LIST", "sys/policies/explain").status == 404


def test_somebody_who_may_only_read_refusals_gets_them_in_activity(site, person):
    contents.add_audit_log(site)
    request = refuse(site)
    person.log_in(holder(site, "sys/policies/explain/*", "read", "list", "sudo").token)
    person.press("Activity")
    person.press("secret/data/payroll")
    person.await_text("Not allowed to read secret/data/payroll")
    person.press("Home")
    person.press("Search or paste a path")
    person.fill("Search or paste a path", request)
    person.await_text("Explain this request")


def test_activity_has_the_refusals_that_no_audit_log_has(site, person):
    refuse(site)
    person.log_in(to="/ui/inventory/audit")
    person.element("secret/data/payroll")
    assert "There is no audit log to search" in person.text and person.has("Enable an audit device")
    options = {"file_path": f"{site.server.folder}/some.log", "filter": 'operation == "delete"'}
    site.root.write("sys/audit/some", type="file", options=options)
    person.go("/ui/inventory/audit?show=refusals")
    person.await_text("This device leaves out some requests")
    person.element("secret/data/payroll")


def test_a_large_map_begins_with_its_warnings_and_search(site, person):
    rules = [f"secret/data/team{number}/*" for number in range(41)] + ["secret/wiki/*"]
    site.root.write(
        "sys/policies/acl/all", policy="".join(f'path "{one}" {{ capabilities = ["read"] }}\n' for one in rules)
    )
    site.root.write("identity/group", name="staff", policies=["all"])
    person.log_in(to="/ui/access/map")
    person.await_text("secret/wiki/ in the policy all")
    assert person.has("Person, group, workload, secret or folder") and "team7" not in person.text
    person.press("All 42 paths of access")
    person.await_text("secret/team7/")
    person.press("Explain a request")
    person.element("Operation")
