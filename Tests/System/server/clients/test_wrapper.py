"""`exec` is a transparent wrapper: each case runs a program with it and without it, and compares what happens."""

import contextlib
import os
import pty
import signal
import subprocess

import pytest

from harness.client import Client
from harness.preloading import preload
from harness.waiting import HANG_LIMIT, eventually

WAITS = "echo $$ > pid; while :; do sleep 0.05; done"


class Run:
    """One run of a script, behind `prefix`."""

    def __init__(self, prefix, environment, folder, processes):
        self.prefix, self.folder, self.processes = prefix, folder, processes
        self.options = {"env": environment, "cwd": folder, "start_new_session": True, "stdin": subprocess.DEVNULL}
        folder.mkdir()

    def start(self, script, before=(), **options):
        # Tests that a shell has started in the background inherit ignored signals.
        command = ["env", "--default-signal", *before, *self.prefix, "sh", "-c", script]
        process = subprocess.Popen(command, **self.options | options)
        self.processes.callback(self.kill, process)
        if "> pid" in script:
            eventually(lambda: (self.folder / "pid").read_text(), "the program runs", tolerate=OSError)
        return process

    def in_terminal(self, script, before=()):
        terminal, line = pty.openpty()
        streams = {"stdin": line, "stdout": line, "stderr": line, "start_new_session": False}
        process = self.start(script, ("setsid", "--ctty", *before), **streams)
        os.close(line)
        return process, terminal

    @staticmethod
    def kill(process):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()


def status(process):
    """As a shell tells it."""
    code = process.wait(HANG_LIMIT)
    return 128 - code if code < 0 else code


def sent(number):
    def case(run):
        process = run.start(f"trap 'exit 9' {int(number)}; {WAITS}")
        process.send_signal(number)
        return status(process)

    case.__name__ = f"handles_signal_{int(number)}"
    return case


def dies_of_a_signal(run):
    process = run.start(WAITS)
    process.terminate()
    return status(process)


def inherits_signals(run):
    def prepare():
        for number in (signal.SIGHUP, signal.SIGPIPE):
            signal.signal(number, signal.SIG_IGN)
        signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR2])

    command = [*run.prefix, "grep", "-E", "^Sig(Blk|Ign)", "/proc/self/status"]
    outputs = [subprocess.check_output(command, **run.options, preexec_fn=each) for each in (prepare, None)]
    # The C library reserves the signals 32 and 33.
    return [[int(mask, 16) & ~(3 << 31) for mask in output.split()[1::2]] for output in outputs]


def outlives_a_logout_under_nohup(run):
    process = run.start(f"trap 'exit 9' TERM; {WAITS}", ("nohup",), stdout=subprocess.DEVNULL)
    os.killpg(process.pid, signal.SIGHUP)
    process.terminate()
    return status(process)


def ends_with_its_terminal(run):
    process, terminal = run.in_terminal(WAITS)
    os.close(terminal)
    return status(process)


def ends_a_script_at_ctrl_c(run):
    process, terminal = run.in_terminal(WAITS, ("bash", "-c", '"$@"; exit 5', "script"))
    os.write(terminal, b"\x03")
    with contextlib.closing(os.fdopen(terminal)):
        return status(process)


def ends_with_its_reader(run, script="exec yes"):
    process = run.start(script, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
    process.stdout.readline()
    process.stdout.close()
    return status(process)


def notices_its_reader_without_the_signal(run):
    return ends_with_its_reader(run, "trap '' PIPE; while echo y; do :; done; exit 7")


def fails_on_a_full_disk(run):
    with open("/dev/full", "w") as full:
        return [status(run.start(f"exec seq {count}", stdout=full, stderr=subprocess.DEVNULL)) for count in (3, 10**5)]


CASES = [
    *map(sent, (signal.SIGHUP, signal.SIGINT, signal.SIGUSR1, signal.SIGALRM, signal.SIGRTMIN + 3)),
    dies_of_a_signal,
    inherits_signals,
    outlives_a_logout_under_nohup,
    ends_with_its_terminal,
    ends_a_script_at_ctrl_c,
    ends_with_its_reader,
    notices_its_reader_without_the_signal,
    fails_on_a_full_disk,
]


@pytest.fixture(scope="module")
def environment(module_servers):
    server = module_servers.start()
    root = Client(server, server.root)
    root.write("sys/mounts/secret", type="kv-v2")
    root.write("secret/data/wrapped", data={"key": "correct-horse"})
    return {"VAULT_ADDR": server.url, "VAULT_TOKEN": server.root, "PATH": "/usr/bin:/bin"}


@pytest.mark.parametrize("case", CASES, ids=lambda case: case.__name__)
def test_the_program_behaves_as_without_exec(binary, environment, tmp_path, case):
    wrapper = [binary, "exec", "-env=KEY=secret/wrapped#key"]
    prefixes = {"bare": [], "exec": [*wrapper, "--"], "redact": [*wrapper, "-redact", "--"]}
    with contextlib.ExitStack() as processes:
        results = {
            name: case(Run(prefix, environment, tmp_path / name, processes)) for name, prefix in prefixes.items()
        }
    assert results == dict.fromkeys(prefixes, results["bare"])


def test_ctrl_c_ends_a_script_even_if_the_program_is_gone_before_exec_sees_the_signal(binary, environment, tmp_path):
    environment = dict(environment)
    preload(environment, "late_signals")
    wrapper = [binary, "exec", "-env=KEY=secret/wrapped#key", "--"]
    with contextlib.ExitStack() as processes:
        assert ends_a_script_at_ctrl_c(Run(wrapper, environment, tmp_path / "run", processes)) == 128 + signal.SIGINT


@pytest.mark.parametrize(("program", "expected"), [("./missing", 127), ("./notes.txt", 126)])
@pytest.mark.parametrize("flags", [[], ["-redact"]])
def test_a_program_that_cannot_start_has_the_status_of_a_shell(binary, environment, tmp_path, program, expected, flags):
    (tmp_path / "notes.txt").write_text("not a program")
    command = [binary, "exec", "-env=KEY=secret/wrapped#key", *flags, "--", program]
    result = subprocess.run(command, env=environment, cwd=tmp_path, capture_output=True, text=True, timeout=HANG_LIMIT)
    assert result.returncode == expected
    assert program in result.stderr
