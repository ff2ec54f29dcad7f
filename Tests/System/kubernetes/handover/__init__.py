"""What the tests of the handover share: those with the real operators, and those with their recorded objects."""

import pytest

pytest.register_assert_rewrite(f"{__name__}.journey", f"{__name__}.recording")
