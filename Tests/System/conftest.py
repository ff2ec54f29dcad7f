"""The rules that hold for all system tests. README.md explains them."""

import os

import pytest

pytest.register_assert_rewrite("harness")

from gate import suites  # noqa: E402
from harness import paths, programs, server_logs  # noqa: E402

pytest_plugins = ["harness.costs", "harness.fixtures"]


def pytest_addoption(parser):
    parser.addoption("--bin", default=str(paths.QUICK_BUILD / "coffer"), help="the program under test")
    parser.addoption("--only", default="", metavar="TEXT", help="only tests with this text in their name or path")
    parser.addoption("--delay", type=float, default=0, metavar="SECONDS", help="pause after each step of a transcript")
    parser.addoption("--disk", action="store_true", help="take the web interface from the folder Web")
    parser.addoption("--pictures", metavar="FOLDER", default="", help="take pictures of each page of the web interface")


def pytest_configure():
    os.environ["PATH"] = programs.search_path()
    # The toolchain's openssl looks for its settings where the machine's own would be.
    if not os.path.exists("/usr/lib/ssl/openssl.cnf"):
        os.environ.setdefault("OPENSSL_CONF", f"{programs.sysroot()}/etc/ssl/openssl.cnf")
    if not os.path.exists("/etc/ssl/certs/ca-certificates.crt"):
        os.environ.setdefault(
            "SSL_CERT_FILE", f"{programs.sysroot()}/usr/share/ca-certificates/mozilla/ISRG_Root_X1.crt"
        )
    # `login` takes the name from these if it gets none.
    for name in ("USER", "LOGNAME"):
        os.environ.pop(name, None)
    # The programs of Kubernetes need more processor time than Coffer, and much of it for their garbage collector.
    os.environ.setdefault("GOGC", "400")
    # The settings of whoever runs the tests must not lead a command to a real server.
    for name in [name for name in os.environ if name.startswith(("VAULT_", "BAO_", "KUBECONFIG", "AWS_", "GOOGLE_"))]:
        del os.environ[name]
    # Without an access key, mounts and commands look for the credentials of the user and the machine.
    os.environ.update(
        AWS_EC2_METADATA_DISABLED="true",
        AWS_CONFIG_FILE=os.devnull,
        AWS_SHARED_CREDENTIALS_FILE=os.devnull,
        CLOUDSDK_CONFIG=os.devnull,
    )


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config, items):
    items[:] = [item for item in items if config.getoption("only") in f"Tests/System/{item.nodeid}"]
    for item in items:
        if suites.is_extended(item.nodeid):
            item.add_marker(pytest.mark.extended)
        # The tests of a file run in one process and in their order, so they can share servers.
        if not item.get_closest_marker("independent") and not item.get_closest_marker("xdist_group"):
            item.add_marker(pytest.mark.xdist_group(item.module.__name__))


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item, call):
    report = (yield).get_result()
    if call.excinfo and call.excinfo.errisinstance(programs.Missing):
        report.outcome = "skipped"
        report.longrepr = (str(item.path), item.location[1], str(call.excinfo.value))

    expected = [text for marker in item.iter_markers("logs") for text in marker.args]
    faults = [line for line in server_logs.take_faults() if not any(text in line for text in expected)]
    if faults:
        text = "\n".join(["Coffer logged a fault:", *faults[:20]])
        if report.failed:
            report.sections.append(("server log", text))
        else:
            report.outcome, report.longrepr = "failed", text
