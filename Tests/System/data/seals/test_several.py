"""Several seals of one type, and variables that would give them the same key."""

import pytest

from .installation import Installation
from .key_systems import SYSTEMS
from .merged import VARIABLES, assert_merged_seals_work_until_a_rekey, pair

pytestmark = pytest.mark.independent


def rows(quick):
    return [pytest.param(*row, id=row[3], marks=[] if row[3] in quick else [pytest.mark.long]) for row in VARIABLES]


def test_each_stanza_wins_over_the_environment(servers, tmp_path):
    system = SYSTEMS["awskms"](servers, tmp_path)
    variables = {"AWS_REGION": "eu-central-1", "AWS_ACCESS_KEY_ID": "other", "AWS_SECRET_ACCESS_KEY": "other"}
    site = Installation(servers, system, pair(system, region="eu-west-1"), variables)
    assert [each["key_id"].split(":")[3] for each in site.check()] == ["eu-central-1", "eu-west-1"]
    assert site.warnings() == ""
    system.disable()
    site.restart()


def test_equal_names_in_two_systems_are_not_the_same_key(servers, tmp_path):
    first, second = (SYSTEMS["transit"](servers, tmp_path) for _ in range(2))
    site = Installation(servers, first, first.stanza(name="main") + second.stanza(name="spare"))
    site.check()
    assert site.warnings() == ""


def test_one_static_key_with_two_names_is_reported(servers, tmp_path):
    system = SYSTEMS["static"](servers, tmp_path)
    site = Installation(servers, system, pair(system, current_key_id="other"))
    assert "use the same key" in site.warnings()


@pytest.mark.parametrize(("seal", "setting", "spare", "variable"), rows(["AWS_REGION"]))
def test_merged_seals_stay_merged_until_a_rekey(servers, tmp_path, seal, setting, spare, variable):
    system = SYSTEMS[seal](servers, tmp_path)
    site = Installation(servers, system, pair(system), {variable: system.settings[setting]})
    assert_merged_seals_work_until_a_rekey(site, pair(system, **{setting: spare}))


@pytest.mark.parametrize(("seal", "setting", "spare", "variable"), rows(["GOOGLE_REGION"]))
def test_a_variable_unseals_if_no_stanza_does(servers, tmp_path, seal, setting, spare, variable):
    system = SYSTEMS[seal](servers, tmp_path)
    site = Installation(servers, system, pair(system), {variable: system.settings[setting]})
    system.settings[setting] = spare
    site.restart(pair(system))
    site.restore(site.newest_snapshot)
    site.check()
    assert site.warnings().count("with the values of environment variables") == 2
