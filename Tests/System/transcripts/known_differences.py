"""The exchanges in which Coffer differs from the recording on purpose."""

import collections

from harness.paths import TRANSCRIPTS

FILE = TRANSCRIPTS / "known-differences.txt"
NESTED_FILE = TRANSCRIPTS / "nested-differences.txt"


def read(file=FILE):
    """For each transcript, the reasons by line number. An entry is `kv2/list.wire:42  reason  # the request`."""
    reasons = collections.defaultdict(dict)
    for entry in map(str.strip, file.read_text().splitlines()):
        if not entry or entry.startswith("#"):
            continue
        place, _, rest = entry.partition(" ")
        transcript, _, line = place.rpartition(":")
        assert transcript and line.isdigit(), f"{file.name}: {entry!r} does not begin with a transcript and a line"
        reasons[transcript][int(line)] = f" {rest}".split("  # ")[0].strip()
    return dict(reasons)
