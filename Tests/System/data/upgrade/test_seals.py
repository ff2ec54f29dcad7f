"""Seals that a variable has merged in an earlier release still unseal, with both programs."""

import pytest

from harness.releases import MARKS, OVERRIDES_SEALS, program_of

from ..seals.installation import Installation
from ..seals.key_systems import SYSTEMS
from ..seals.merged import VARIABLES, assert_merged_seals_work_until_a_rekey, pair

pytestmark = MARKS


@pytest.mark.parametrize(("seal", "setting", "spare", "variable"), VARIABLES, ids=[row[3] for row in VARIABLES])
def test_the_upgrade_of_merged_seals_keeps_the_way_back(servers, tmp_path, seal, setting, spare, variable):
    system, earlier = SYSTEMS[seal](servers, tmp_path), program_of(OVERRIDES_SEALS)
    stanzas = pair(system, **{setting: spare})
    site = Installation(servers, system, stanzas, {variable: system.settings[setting]}, earlier)
    assert_merged_seals_work_until_a_rekey(site, stanzas, earlier)
