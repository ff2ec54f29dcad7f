"""After a wait, the other tests inspect the page or change the server. So the page must have finished its work."""

from . import contents


def test_a_wait_for_a_toast_includes_the_reload_of_the_page(site, person):
    contents.add_audit_log(site)
    person.log_in(to="/ui/operations/audit")
    person.press("Disable recent")
    person.keys("recent")
    person.delay_requests()
    person.confirm("Disable")
    person.await_text("Disabled recent")
    assert "No audit device is enabled" in person.text


def test_a_page_is_not_quiet_while_a_button_imports_its_module(person):
    person.log_in(to="/ui/access/policies/default")
    person.element("Add a rule")
    person.delay_requests()
    person.press("Add a rule")
    person.await_quiet()
    assert "Pick or type a path" in person.text
