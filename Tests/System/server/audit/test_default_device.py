"""The audit device of the package: only new servers get it, and it does not fill its volume."""

import re

from harness.faults import Volume
from harness.paths import ROOT
from harness.programs import require_root

from .audited import stanza


def of_package(folder):
    text = (ROOT / "Deploy/Package/coffer.hcl").read_text()
    return re.search(r'(?ms)^audit "file".*', text)[0].replace("/var/log/coffer", str(folder))


def test_a_new_server_gets_the_device_and_keeps_it(audited):
    device = of_package(audited.folder)
    audited.start(device)
    hashed = audited.write("sys/audit-hash/default", input="a")["hash"]
    audited.server.stop()
    audited.start(device)
    audited.reload(device)
    assert audited.write("sys/audit-hash/default", input="a")["hash"] == hashed
    assert "sys/audit-hash/default" in (audited.folder / "default.log").read_text()
    assert "changed by its stanza" not in audited.log()

    audited.reload()
    audited.reload(device)
    assert audited.devices() == [], "a device that was removed does not come back unasked"


def test_an_earlier_server_gets_the_device_only_if_it_asks(audited):
    device = of_package(audited.folder)
    audited.start()
    audited.reload(device)
    audited.server.stop()
    audited.start(device)
    assert audited.devices() == []
    assert not (audited.folder / "default.log").exists()

    audited.reload(device.replace("only_new_servers = true", ""))
    audited.reload(device)
    assert audited.devices() == ["default/"]


def test_the_log_does_not_fill_its_volume_and_leaves_other_logs_alone(audited):
    require_root("a volume")
    folder, other = audited.folder / "logs", audited.folder / "other.log"
    folder.mkdir()
    with Volume(audited.server, 2, str(folder)):
        audited.start(of_package(folder), stanza("file", "other", file_path=other))
        for _ in range(100):
            audited.write("cubbyhole/a", **{"k" * 60_000: "a"})
        assert other.stat().st_size > 6 << 20
        assert sum(file.stat().st_size for file in folder.glob("default.log*")) < 1 << 20
        assert len(list(folder.glob("default.log-*"))) >= 1
        assert "audit device fails" not in audited.log()
        audited.write("cubbyhole/last", a="b")
        assert "cubbyhole/last" in (folder / "default.log").read_text()
