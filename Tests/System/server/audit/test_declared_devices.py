"""Audit devices that the configuration declares."""

import concurrent.futures
import threading

import pytest

from harness.client import Client
from harness.waiting import eventually

from .audited import stanza


def problems(audited):
    return {each["id"]: each for each in audited.read("sys/problems")["problems"]}


def await_problem(audited, name):
    problem = eventually(lambda: problems(audited).get(name), f"{name} is listed")
    assert problem["severity"] == "failure"
    return problem["cause"]


def restart(audited, *stanzas):
    audited.server.stop()
    audited.start(*stanzas)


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

    audited.write("sys/audit/api", type="file", options={"file_path": str(audited.folder / "api.log")})
    audited.reload(two, file_device(audited, "api", "api2.log"))
    assert audited.devices() == ["api/", "two/"]
    assert "already enabled through the API" in await_problem(audited, "audit_stanza_refused:api/")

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


@pytest.mark.parametrize("apply", [restart, lambda audited, device: audited.reload(device)], ids=["restart", "reload"])
def test_an_edited_stanza_takes_effect_with_the_same_key(audited, apply):
    log, other = audited.folder / "main.log", audited.folder / "other.log"
    audited.start(stanza("file", "main", file_path=log, chain="true", log_raw="true"))
    hashed = audited.write("sys/audit-hash/main", input="s3cret")["hash"]
    apply(audited, stanza("file", "main", file_path=log, chain="true", mode="0640"))
    before = len(log.read_text())
    audited.write("cubbyhole/a", password="s3cret")
    assert hashed in log.read_text()[before:] and "s3cret" not in log.read_text()[before:]
    assert log.stat().st_mode & 0o777 == 0o640

    apply(audited, stanza("file", "main", file_path=other, chain="true"))
    audited.write("cubbyhole/moved", password="s3cret")
    assert hashed in other.read_text() and "cubbyhole/moved" not in log.read_text()
    for file in (log, other):
        audited.command("audit", "verify", str(file))


def test_no_entry_is_lost_while_a_stanza_changes(audited):
    def device(name, raw):
        return stanza("file", "main", file_path=audited.folder / name, chain="true", log_raw=raw)

    def write(name):
        client, count = Client(audited.server, audited.token), 0
        while not done.is_set():
            client.write(f"cubbyhole/{name}", n=count)
            count += 1
        return count

    audited.start(device("a.log", "true"))
    done = threading.Event()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        writers = [pool.submit(write, name) for name in "abcd"]
        try:
            for name in ("a.log", "b.log"):
                for raw in ("false", "true") * 2:
                    audited.reload(device(name, raw))
        finally:
            done.set()
    logs = [audited.folder / name for name in ("a.log", "b.log")]
    lines = [line for log in logs for line in log.read_text().splitlines() if '"path":"cubbyhole/' in line]
    assert len(lines) == 2 * sum(writer.result() for writer in writers)
    for log in logs:
        audited.command("audit", "verify", str(log))


@pytest.mark.parametrize(
    ("options", "cause"),
    [({"file_path": "/dev/null/a.log"}, "unable to open"), ({"tls_server_name": "a"}, "tls_server_name has no effect")],
)
def test_a_device_that_cannot_be_changed_goes_on(audited, options, cause):
    log = audited.folder / "main.log"
    good, bad = file_device(audited, "main"), stanza("file", "main", **{"file_path": log} | options)
    audited.start(good)
    for apply in (audited.reload, lambda device: restart(audited, device)):
        apply(bad)
        assert cause in await_problem(audited, "audit_stanza_refused:main/")
        assert audited.read("sys/audit")["main/"]["options"] == {"file_path": str(log)}
    audited.write("cubbyhole/later", a="b")
    assert "cubbyhole/later" in log.read_text()
    audited.reload(good)
    eventually(lambda: "audit_stanza_refused:main/" not in problems(audited), "the problem ends")


def test_a_reload_refuses_options_without_effect_and_misspelt_ones(audited):
    one = file_device(audited, "one")
    audited.start(one)
    audited.reload(one, stanza("file", "raw", file_path="discard", log_raw="true", hmac_accessor="true"))
    assert "hmac_accessor has no effect" in await_problem(audited, "audit_stanza_refused:raw/")
    audited.reload(file_device(audited, "two"), stanza("file", "three", file_path="discard", chian="true"))
    assert 'did you mean "chain"' in await_problem(audited, "configuration_invalid")
    assert audited.devices() == ["one/"]
