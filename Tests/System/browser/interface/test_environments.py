"""The grid of environments."""

import pytest

from .shop import add_shop
from .test_keyboard import ENTER, reach

GRID = "/ui/secrets/secret/shop/?grid"
LEFT, RIGHT, DOWN = "\ue012", "\ue014", "\ue015"


@pytest.fixture
def people(site):
    return add_shop(site.root)


def api_calls(person):
    return [address.partition("/v1/")[2] for address in person.addresses() if "/v1/" in address]


def test_shows_what_is_missing_without_reading_a_value_and_fills_it(site, people, person):
    person.log_in()
    for name in ("secret/", "shop", "Environments"):
        person.act("click", name, "main .page a")
    person.await_text("8 fields · 1 missing somewhere")
    person.element("SENTRY_DSN in prod: missing")
    assert not [path for path in api_calls(person) if "/data/" in path]
    person.press("Compare values")
    for cell in ("API_KEY in dev: same as staging", "API_KEY in prod: different", "MAIL_FROM in dev: equal"):
        person.element(cell)
    assert "pa55" not in person.run("return document.documentElement.outerHTML")
    person.press("SENTRY_DSN in prod")
    site.root.write("secret/data/shop/prod", data=site.root.read("secret/data/shop/prod")["data"] | {"LATE": "1"})
    person.press("Fill from staging")
    person.element("SENTRY_DSN in prod: same as staging")
    saved = site.root.read("secret/data/shop/prod")["data"]
    assert (saved["SENTRY_DSN"], saved["LATE"]) == ("https://key@sentry.example/1", "1")
    person.press("API_KEY in prod")
    person.press("Fill from staging")
    person.confirm("Cancel")
    person.press("API_KEY in prod")
    person.press("Show the value")
    person.await_text("live-2")


def test_a_cell_is_edited_by_keyboard_and_keeps_its_type(site, people, person):
    person.log_in(to=GRID)
    person.element("Compare values")
    reach(person, "API_KEY in dev: set", most=20)
    person.keys(DOWN + DOWN + RIGHT + RIGHT + LEFT)
    person.await_focus("DATABASE_PORT in staging: set")
    person.keys(ENTER)
    person.await_focus("Show the value")
    person.keys(DOWN + DOWN + ENTER)
    person.await_focus("Value of DATABASE_PORT")
    person.keys("6432" + ENTER)
    person.await_text("Saved DATABASE_PORT in staging")
    person.await_focus("DATABASE_PORT in staging: set")
    assert site.root.read("secret/data/shop/staging")["data"]["DATABASE_PORT"] == 6432


def test_what_a_person_may_not_read_is_not_missing(site, people, person):
    person.log_in(people["dana"].token, to=GRID)
    person.element("dev")
    person.press("Compare values")
    person.element("SENTRY_DSN in prod: no access")
    assert "missing somewhere" not in person.text and "Not compared: 1 secret" in person.text
    assert site.root.answer("LIST", "sys/policies/explain").status == 404
    person.log_in(people["sami"].token, to="/ui/tools/compare?left=secret/shop/dev&right=secret/shop/prod")
    person.element("in prod: not read")
    assert people["olga"].answer("LIST", "sys/control-group/requests").status == 404
    person.press("Compare values")
    person.element("in prod: needs approval")


def test_a_deleted_secret_is_not_missing_and_takes_no_single_field(site, people, person):
    site.root.request("DELETE", "secret/data/shop/staging")
    person.log_in(to=GRID)
    person.press("API_KEY in staging: deleted")
    person.element("Open the secret")
    assert not any(map(person.has, ("Set a value", "Edit the value", "Fill from dev")))


def test_compares_200_fields_in_10_environments(site, person):
    for number in range(10):
        values = {f"FIELD_{field:03}": "other" if field == number == 7 else "same" for field in range(200)}
        values.pop("FIELD_199" if number == 9 else "", None)
        site.root.write(f"secret/data/large/stage{number}/settings", data=values)
    person.log_in(to="/ui/secrets/secret/large/?grid")
    person.press("Compare values")
    person.await_text("200 fields · 1 missing somewhere · 1 different")
    person.press("Only differences")
    person.await_path("/ui/secrets/secret/large/?grid=&only=differences")
    person.element("FIELD_007 of settings in stage7: different")
    person.element("FIELD_199 of settings in stage9: missing")
    assert "FIELD_008" not in person.text
