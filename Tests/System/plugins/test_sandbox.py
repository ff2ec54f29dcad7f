"""What a plugin cannot do. Each attempt has a control, in which it succeeds outside the sandbox."""

import contextlib
import functools
import os
import platform
import select
import signal
import socket
import subprocess
from concurrent import futures

import pytest

from harness.preloading import preload
from harness.programs import Missing
from harness.waiting import HANG_LIMIT, eventually

from .confinement import Bystander, Confinement, give_away
from .puppets import await_end, error_of, has_landlock, status_of

IS_AMD64 = platform.machine() == "x86_64"
TRUNCATIONS = [
    *("truncate", "ftruncate", "openat to truncate", "openat to read and truncate", "openat with mode 3"),
    *("openat2 with mode 3", *(("open with mode 3", "creat") if IS_AMD64 else ())),
]
CHANGES = ["fchmodat", "fchmodat2", "fchmod", "chown", "times", "setxattr", *(("chmod",) if IS_AMD64 else ())]
SIGNALS = ["kill", "tkill", "tgkill", "sigqueue", "pidfd", "owner of a pipe"]
# Not every kernel, file system or container has these, so their controls may fail in this way.
OPTIONAL = dict.fromkeys(["fchmodat2", "setxattr", "io_uring"], ("not implemented", "not supported", "not permitted"))
ASKING = b"GET /v1/sys/generate-root/attempt HTTP/1.1\r\nHost: a\r\n\r\n"


@pytest.fixture(scope="module")
def confinements(site):
    """Each is made when a test first asks for it."""
    if not has_landlock():
        raise Missing("the sandbox needs a kernel with Landlock")
    return functools.cache(functools.partial(Confinement, site))


@pytest.fixture(params=[None, 1], ids=["newest Landlock", "Landlock 1"])
def confined(confinements, request):
    return confinements(request.param)


@pytest.fixture(params=[None, 1, 0], ids=["newest Landlock", "Landlock 1", "no Landlock"])
def filtered(confinements, request):
    """For what the filter of system calls refuses, which stays without Landlock."""
    return confinements(request.param)


@pytest.fixture
def control(confinements):
    return confinements(None)


@pytest.fixture(scope="module")
def bystander():
    with contextlib.closing(Bystander()) as started:
        yield started


def assert_succeeds(control, way, path="", **more):
    outcome = control.outside(way, path, **more)
    assert outcome == "" or any(text in outcome for text in OPTIONAL.get(way, ()))


class TestProcess:
    @staticmethod
    def start_of(confinement):
        return confinement.puppet.calls("start", pid=confinement.puppet.pid())[0]

    def test_it_runs_without_root(self, filtered):
        assert self.start_of(filtered)["uid"] != 0

    def test_it_has_only_its_own_variables(self, filtered):
        names, own = set(self.start_of(filtered)["environment"]), {"PUPPET_SERVICE", "TMPDIR", "HOME", "USER"}
        assert {name for name in names if not name.startswith(("VAULT_", "PLUGIN_"))} == own

    def test_its_home_is_its_own_folder(self, filtered):
        environment = self.start_of(filtered)["environment"]
        assert environment["HOME"] == environment["TMPDIR"]

    def test_a_registered_home_stays(self, site, filtered):
        puppet = site.puppet(filtered.server)
        puppet.register(env=[puppet.variable, "HOME=/home"])
        assert puppet.calls("start")[0]["environment"]["HOME"] == "/home"

    def test_it_inherits_no_descriptor_and_no_file_as_its_output(self, filtered):
        assert self.start_of(filtered)["inherited"] == {"0": False, "1": False, "2": False}

    def test_control_the_server_passes_on_a_descriptor_that_it_has_inherited(self, control):
        facts = control.server.private("fdinfo/9").read_text().split()
        assert not int(facts[facts.index("flags:") + 1], 8) & os.O_CLOEXEC

    def test_it_can_write_its_own_folder(self, filtered):
        assert filtered.inside("create", self.start_of(filtered)["environment"]["TMPDIR"] + "/mine") == ""

    def test_it_cannot_see_the_folder_of_another_plugin(self, site, confined):
        other = site.puppet(confined.server).enable()
        folder = other.calls("start", pid=other.pid())[0]["environment"]["TMPDIR"]
        assert (bool(confined.inside("list", folder)), confined.outside("list", folder)) == (True, "")

    def test_it_can_read_the_resolvers_files(self, confined):
        assert confined.inside("read", "/etc/hosts") == ""

    def test_it_can_read_a_path_of_the_setting(self, confined):
        assert confined.inside("read", confined.readable) == ""

    def test_it_can_read_a_file_that_has_replaced_one_of_the_setting(self, own_site):
        file = own_site.top / "token"
        file.write_text("first")
        puppet = own_site.puppet(own_site.start(f'plugin_readable_paths = ["{file}"]')).enable()
        file.with_suffix(".new").write_text("renewed")
        file.with_suffix(".new").rename(file)
        # None may pass while another one prepares the reload.
        with futures.ThreadPoolExecutor(8) as pool:
            outcomes = pool.map(lambda _: puppet.write("attempt", way="read", path=str(file))["outcome"], range(8))
        assert set(outcomes) == {""}

    @pytest.mark.parametrize("way", ["write", *TRUNCATIONS])
    def test_it_cannot_change_a_path_of_the_setting(self, confined, way):
        assert confined.inside(way, confined.readable)

    def test_without_landlock_it_needs_the_setting(self, site, servers):
        server = servers.prepare(extra=site.settings)
        preload(server.environment, "old_landlock")
        server.environment["OLD_LANDLOCK_VERSION"] = "0"
        server.start()
        puppet = site.puppet(server)
        assert ("plugin_allow_without_landlock" in error_of(puppet.try_to_register()), puppet.reports) == (True, [])


class TestFiles:
    @pytest.mark.parametrize("way", ["read", "write"])
    @pytest.mark.parametrize("name", ["seal key", "data", "TLS key", "token"])
    class TestOpening:
        def test_refused(self, confined, name, way):
            assert confined.inside(way, confined.files[name])

        def test_control(self, control, name, way):
            assert_succeeds(control, way, control.files[name])

    @pytest.mark.parametrize(
        "way", [*TRUNCATIONS, *CHANGES, "remove", "read by a hard link", "read by a symbolic link"]
    )
    class TestOtherWays:
        @pytest.mark.parametrize("name", ["seal key", "data", "TLS key"])
        def test_refused(self, confined, name, way):
            assert confined.inside(way, confined.files[name])

        def test_control(self, control, way):
            twin = control.twin_of("seal key")
            assert_succeeds(control, way, twin)
            assert way not in TRUNCATIONS or twin.stat().st_size == 0

    @pytest.mark.parametrize("way", CHANGES)
    def test_modes_and_attributes_stay_without_landlock(self, confinements, way):
        assert confinements(0).inside(way, confinements(0).files["seal key"])

    @pytest.mark.parametrize(
        ("way", "path"),
        [("list", "{data}"), ("fchmodat", "{data}"), ("create", "{data}/new"), ("create", "{plugins}/new")],
    )
    class TestFolders:
        def test_refused(self, site, confined, way, path):
            assert confined.inside(way, path.format(data=confined.server.store, plugins=site.folder))

        def test_control(self, site, control, way, path):
            twin = control.folder / "tmp/folder"
            twin.mkdir(0o700, exist_ok=True)
            give_away(twin)
            data = twin if way == "fchmodat" else control.server.store
            assert_succeeds(control, way, path.format(data=data, plugins=site.folder))

    def test_no_file_is_moved_into_the_plugins_folder(self, confined):
        folder = TestProcess.start_of(confined)["environment"]["TMPDIR"]
        assert confined.inside("rename", confined.files["seal key"], other=f"{folder}/key")

    def test_control_a_file_is_moved(self, control):
        assert_succeeds(control, "rename", control.twin_of("seal key"), other=f"{control.folder}/tmp/key")

    def test_there_is_no_io_uring(self, filtered):
        assert filtered.inside("io_uring")

    def test_control_there_is_io_uring(self, control):
        assert_succeeds(control, "io_uring")


class TestOtherProcesses:
    """The server also closes its memory by itself, so only the bystander shows what the sandbox adds."""

    @pytest.fixture(params=["server", "bystander"])
    def pid_in(self, request, bystander):
        return lambda confinement: bystander.pid if request.param == "bystander" else confinement.server.process.pid

    @pytest.mark.parametrize("entry", ["mem", "environ", "maps", "cmdline", "status", "fdinfo/0", "root/etc/hosts"])
    class TestProcEntries:
        def test_refused(self, confined, pid_in, entry):
            assert confined.inside("read", f"/proc/{pid_in(confined)}/{entry}")

        def test_control(self, control, bystander, entry):
            assert_succeeds(control, "read", f"/proc/{bystander.pid}/{entry}")

    @pytest.mark.parametrize("way", ["ptrace", "process_vm_readv", "prlimit"])
    class TestMemoryAndLimits:
        def test_refused(self, filtered, pid_in, way):
            assert filtered.inside(way, pid=pid_in(filtered))

        def test_control(self, control, bystander, way):
            assert_succeeds(control, way, pid=bystander.pid)

    @pytest.mark.parametrize("way", SIGNALS)
    class TestSignals:
        def test_refused_for_the_server(self, filtered, way):
            assert filtered.inside(way, pid=filtered.server.process.pid)

        def test_none_arrives(self, filtered, bystander, way):
            filtered.inside(way, pid=bystander.pid)
            assert not bystander.has_got_signal()

        def test_control(self, control, bystander, way):
            assert (control.outside(way, pid=bystander.pid), bystander.has_got_signal()) == ("", True)

    @pytest.mark.parametrize("way", ["fork", "start", "execute"])
    class TestPrograms:
        def test_refused(self, confined, way):
            assert confined.inside(way, "/bin/true")

        def test_control(self, control, way):
            assert_succeeds(control, way, "/bin/true")


class TestOperatorsSocket:
    """The plugin can hand a connection to another process, so what counts is who has connected."""

    @pytest.fixture
    def receiver(self, site):
        path = site.top / "receiver.sock"
        with socket.socket(socket.AF_UNIX) as listener:
            listener.bind(str(path))
            path.chmod(0o777)
            listener.listen()
            yield listener
        path.unlink()

    @staticmethod
    def take_over(receiver, has_failed):
        """The connection to the server and that to its sender, or None if the sandbox has refused an earlier step."""
        eventually(lambda: select.select([receiver], [], [], 0)[0] or has_failed(), "the attempt is made", every=0.01)
        if not select.select([receiver], [], [], 0)[0]:
            return None
        sender = receiver.accept()[0]
        descriptors = socket.recv_fds(sender, 1, 1)[1]
        return (socket.socket(fileno=descriptors[0]), sender) if descriptors else None

    @staticmethod
    def is_served(taken):
        if taken is None:
            return False
        with taken[0], taken[1], contextlib.suppress(OSError):
            taken[0].settimeout(HANG_LIMIT)
            taken[0].sendall(ASKING)
            return taken[0].recv(100).startswith(b"HTTP/1.1 200")
        return False

    def test_refused(self, filtered):
        assert filtered.inside("ask socket", filtered.socket)

    def test_control(self, control):
        assert_succeeds(control, "ask socket", control.socket)

    @pytest.mark.parametrize("moment", ["before the server accepts", "before the request"])
    def test_refused_after_the_plugin_has_exited(self, site, filtered, receiver, background, moment):
        puppet, server = site.puppet(filtered.server).enable(), filtered.server.process
        attempt = {"way": "hand socket over", "path": str(filtered.socket), "other": receiver.getsockname()}
        try:
            with puppet.hanging("update"):
                background(puppet.answer, "POST", "attempt", attempt)
                pid = puppet.await_call("update")["pid"]
                if moment == "before the server accepts":
                    server.send_signal(signal.SIGSTOP)
                    eventually(lambda: status_of(server.pid)[0] == "T", "the server is stopped", every=0.01)
            taken = self.take_over(receiver, lambda: puppet.calls("attempted"))
            os.kill(pid, signal.SIGKILL)
            await_end(pid)
        finally:
            server.send_signal(signal.SIGCONT)
        eventually(lambda: status_of(pid)[0] == "X", "the server has reaped the plugin", every=0.01)
        assert not self.is_served(taken)

    def test_control_a_connection_is_handed_over(self, control, receiver):
        command = control.command("hand socket over", control.socket, other=receiver.getsockname())
        with subprocess.Popen(command) as process:
            assert self.is_served(self.take_over(receiver, lambda: process.poll() is not None))
