"""The other tests change the server after a wait, and rely on the page not asking it at that moment."""


def test_a_wait_for_a_toast_includes_the_reload_of_the_page(site, person, tmp_path):
    site.root.write("sys/audit/main", type="file", options={"file_path": str(tmp_path / "audit.log")})
    person.log_in(to="/ui/operations/audit")
    person.press("Disable main")
    person.keys("main")
    person.delay_requests()
    person.confirm("Disable")
    person.await_text("Disabled main")
    assert "No audit device is enabled" in person.text
