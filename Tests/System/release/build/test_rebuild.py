"""Compiles the program a second time. This takes as long as a first build."""

import filecmp
import os
import tempfile
from pathlib import Path

import pytest

from harness.paths import ROOT

from ..commands import output_of
from .checkout import copy_checkout

pytestmark = [pytest.mark.long, pytest.mark.timeout(3 * 3600)]


def test_another_checkout_gives_the_same_bytes():
    """Both builds use the same cache, because they need the same versions of the libraries."""
    output_of(ROOT / "Scripts/release")
    with tempfile.TemporaryDirectory(prefix="another-checkout-") as folder:
        other = Path(folder)
        copy_checkout(other)
        output_of(other / "Scripts/release", env={**os.environ, "TZ": "Asia/Tokyo"})
        assert filecmp.cmp(ROOT / ".build/static/coffer", other / ".build/static/coffer", shallow=False)
