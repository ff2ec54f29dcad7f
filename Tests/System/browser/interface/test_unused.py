"""The page of what is unused."""

from .contents import visit_unused


def test_lists_what_is_unused_for_the_chosen_period(site, person):
    root = visit_unused(site, person, to="/ui/secrets/")
    person.press("Unused")
    person.await_text("for 39 of 90 whole days")
    person.await_text("Nothing is known to be unused")
    person.choose("Without a use for", "30 days")
    person.await_path("/ui/inventory/unused?days=30")
    person.await_text("secret/shop/<b>old")
    assert "auth/token/roles/old" in person.text and "Uses are counted since" in person.text
    assert "secret/shop/read" not in person.text and "Not all could be checked" not in person.text
    person.press("Folder of secret/shop/<b>old")
    person.await_path("/ui/secrets/secret/shop/")
    person.await_quiet()
    assert len(root.read("sys/unused?days=30")["objects"]) == 2
