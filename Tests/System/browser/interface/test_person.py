"""After a wait, the other tests inspect the page or change the server. So the page must have finished its work."""


def test_a_wait_for_a_toast_includes_the_reload_of_the_page(site, person, tmp_path):
    site.root.write("sys/audit/main", type="file", options={"file_path": str(tmp_path / "audit.log")})
    person.log_in(to="/ui/operations/audit")
    person.press("Disable main")
    person.keys("main")
    person.delay_requests()
    person.confirm("Disable")
    person.await_text("Disabled main")
    assert "No audit device is enabled" in person.text


def test_a_page_is_not_quiet_while_a_button_imports_its_module(person):
    person.log_in(to="/ui/access/policies/default")
    person.element("Add a rule")
    person.command("Network.enable")
    unlimited = {"offline": False, "downloadThroughput": -1, "uploadThroughput": -1}
    person.command("Network.emulateNetworkConditions", latency=600, **unlimited)
    person.press("Add a rule")
    person.await_quiet()
    assert "Pick or type a path" in person.text
