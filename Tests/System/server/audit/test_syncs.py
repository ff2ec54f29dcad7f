"""When the entries of an audit file become durable."""

import signal
from pathlib import Path

from harness.preloading import preload
from harness.waiting import eventually

from .audited import stanza


def test_entries_are_synced_soon_and_a_failed_sync_fails_no_request(audited):
    listed, fails, log = (audited.folder / name for name in ("syncs", "fails", "audit.log"))
    listed.touch()
    preload(audited.server.environment, "logged_syncs")
    audited.server.environment.update(SYNC_LIST=str(listed), SYNC_FAILS=str(fails))

    def synced():
        return [Path(line).name for line in listed.read_text().splitlines()]

    fails.touch()
    audited.start(stanza("file", "file", file_path=log))
    audited.read("sys/mounts")
    eventually(lambda: "cannot sync the audit log" in audited.log(), "the failed sync of a quiet log is logged")
    audited.read("sys/mounts")
    fails.unlink()

    log.rename(audited.folder / "audit.log.1")
    audited.server.process.send_signal(signal.SIGHUP)
    eventually(lambda: "audit.log.1" in synced(), "the rotated file is synced")

    before = synced().count("audit.log")
    audited.read("sys/mounts")
    audited.server.stop()
    assert synced().count("audit.log") > before
