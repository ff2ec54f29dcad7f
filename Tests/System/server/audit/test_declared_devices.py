"""Audit devices that the configuration declares."""

from .audited import stanza


def file_device(audited, name, file=None):
    return stanza("file", name, file_path=audited.folder / (file or f"{name}.log"))


def test_the_api_shows_a_declared_device_and_cannot_disable_it(audited):
    audited.start(file_device(audited, "one"))
    assert audited.devices() == ["one/"]
    assert audited.read("sys/audit")["one/"]["description"] == "declared"
    audited.is_refused("DELETE", "sys/audit/one", status=400, error="configuration")


def test_devices_come_and_go_with_their_stanzas(audited):
    one, two = file_device(audited, "one"), file_device(audited, "two")
    audited.start(one)
    audited.reload(one, two)
    assert audited.devices() == ["one/", "two/"]

    # A changed stanza is reported, and its device stays.
    audited.reload(file_device(audited, "one", "other.log"), two)
    assert audited.devices() == ["one/", "two/"]
    assert not (audited.folder / "other.log").exists()
    assert "changed declaration" in audited.log()

    audited.write("sys/audit/api", type="file", options={"file_path": str(audited.folder / "api.log")})
    audited.reload(two, file_device(audited, "api", "api2.log"))
    assert audited.devices() == ["api/", "two/"]
    assert "already enabled through the API" in audited.log()

    hashed = audited.write("sys/audit-hash/two", input="a")["hash"]
    audited.server.stop()
    audited.server.start()
    assert audited.devices() == ["api/", "two/"]
    assert audited.write("sys/audit-hash/two", input="a")["hash"] == hashed
    audited.request("DELETE", "sys/audit/api")


def test_a_device_that_cannot_be_opened_does_not_cost_the_others(audited):
    two = file_device(audited, "two")
    audited.start(two)
    audited.reload(two, file_device(audited, "bad", "two.log/a.log"), file_device(audited, "new"))
    assert audited.devices() == ["new/", "two/"]
    assert "cannot be enabled by its stanza" in audited.log()
