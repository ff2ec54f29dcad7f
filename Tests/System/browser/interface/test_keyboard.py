"""Work without a mouse or a screen."""

from . import contents

TAB, ENTER, ESCAPE = "\ue004", "\ue007", "\ue00c"
ROWS = "return [...document.querySelectorAll('coffer-tree [role=treeitem]')].map(row => parseFloat(row.style.top))"


def reach(person, name, most):
    for _ in range(most):
        person.keys(TAB)
        if person.focus == name:
            return
    raise AssertionError(f"{name!r} is more than {most} stops away")


def test_keeps_the_focus_where_the_work_is(site, person):
    """The focus begins beside the tree, and stays where the work is when a part of the page is replaced."""
    contents.add_secrets(site)
    contents.add_staff(site)
    contents.add_teams(site)
    site.root.write("secret/data/keys/one", data={"a": "1", "b": "2", "c": "3"})
    person.log_in(to="/ui/secrets/secret/keys/one")
    person.element("Show a")
    reach(person, "Share", most=6)
    person.keys(ENTER)
    person.element("Create link")
    reach(person, "Create link", most=3)
    person.keys(ENTER)
    person.await_text("The link is ready")
    person.await_focus("Copy link")
    person.catch_copies()
    person.keys(ENTER)
    person.await_text("Copied link")
    person.keys(ESCAPE)
    reach(person, "Show a", most=6)
    person.keys(ENTER)
    person.await_focus("Hide a")
    person.keys("e")
    person.element("Save")
    person.await_focus("Value of a")
    person.keys(TAB * 3 + ENTER)
    person.await_focus("Remove b")
    person.press("Save")
    person.await_text("Version 2")

    site.root.write("secret/data/keys/another", data={"a": "1"})
    person.follow("/ui/secrets/secret/keys/")
    person.await_text("2 entries")
    person.press("keys")
    person.press("keys")
    person.element("another")
    tops = person.run(ROWS)
    assert tops == sorted(tops), "screen readers read the rows in another order"

    for name in ("key-1", "key-2", "key-3"):
        site.root.write("auth/userpass/users/" + name, password="pa55")
    person.follow("/ui/access/logins/userpass/")
    person.press("Delete key-1")
    person.press("Delete")
    person.await_text("Deleted key-1")
    person.await_focus("Delete key-2")

    # With slow responses, a placeholder replaces the page in between.
    person.delay_requests()
    person.press("Delete key-2")
    person.press("Delete")
    person.await_text("Deleted key-2")
    person.await_focus("Delete key-3")
