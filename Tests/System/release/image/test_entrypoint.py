"""The image's entrypoint and libraries, inside its root file system."""

import subprocess

import pytest

from harness import server_logs
from harness.programs import Missing
from harness.waiting import HANG_LIMIT

pytestmark = pytest.mark.xdist_group("image")

# Runs the script $2 in the root file system $1, with processes, a network and volumes of its own. $3 is its /tmp.
CONTAINER = r"""
set -e
mount -t proc proc "$1/proc"
mount --rbind /dev "$1/dev"
mount --bind "$3" "$1/tmp"
for folder in "$1"/vault/* "$1"/openbao/*; do mount -t tmpfs tmpfs "$folder"; done
exec chroot "$1" /bin/env -i PATH=/usr/local/bin:/usr/bin /bin/sh -euc "$2"
"""

# `serve` starts the entrypoint with its arguments and waits until the server answers, sealed or not.
FUNCTIONS = r"""
ip link set lo up
export VAULT_ADDR=http://127.0.0.1:8200 VAULT_MAX_RETRIES=0
answers() { vault status > /dev/null 2>&1 || [ $? = 2 ]; }
serve() {
  docker-entrypoint.sh "$@" > /tmp/log 2>&1 &
  server=$!
  until answers; do
    kill -0 $server 2> /dev/null || { cat /tmp/log; exit 1; }
    sleep 0.05
  done
}
field() { sed -n "s/^$1:[[:space:]]*//p" /proc/$(pidof vault)/status; }
"""

RAFT = (
    '{"storage": {"raft": {"path": "/vault/file", "node_id": "a"}}, '
    '"listener": {"tcp": {"address": ":8200", "tls_disable": true}}}'
)

# Name, script, and what it prints.
SCRIPTS = [
    (
        "commands run with and without the program's name",
        "docker-entrypoint.sh vault print token && docker-entrypoint.sh coffer print token && "
        "VAULT_TOKEN=abc docker-entrypoint.sh print token",
        "\n\nabc",
    ),
    ("flags go to the program", "docker-entrypoint.sh -version | sed 's/ .*//'", "Vault"),
    ("other programs run", "docker-entrypoint.sh echo hello", "hello"),
    (
        "agent goes to the program",
        "docker-entrypoint.sh agent -x > /tmp/a 2>&1 || true; vault agent -x > /tmp/b 2>&1 || true; cmp /tmp/a /tmp/b",
        "",
    ),
    (
        "the arguments of Vault's chart start the injector",
        "docker-entrypoint.sh agent-inject '2>&1' 2>&1 | grep -o AGENT_INJECT_VAULT_ADDR",
        "AGENT_INJECT_VAULT_ADDR",
    ),
    (
        "the programs of the Vault Secrets Operator's chart take its arguments, and look for the cluster",
        "/vault-secrets-operator --leader-elect --zap-log-level=info 2>&1 | cut -d : -f 1; "
        "/vault-secrets-operator --uninstall --pre-delete-hook-timeout-seconds=120 2>&1 | cut -d : -f 1; "
        "/scripts/upgrade-crds 2>&1 | cut -d : -f 1",
        "\n".join(["no Kubernetes cluster is configured"] * 3),
    ),
    (
        "a development server takes its token from the environment",
        "VAULT_DEV_ROOT_TOKEN_ID=first serve server -dev; "
        "VAULT_TOKEN=first vault read -field=id auth/token/lookup-self",
        "first",
    ),
    (
        "a development server takes its address from the environment",
        "export VAULT_ADDR=http://127.0.0.1:1234; VAULT_DEV_LISTEN_ADDRESS=0.0.0.0:1234 serve server -dev; "
        "netstat -ltn | awk '/:1234/ { print $4 }'",
        "0.0.0.0:1234",
    ),
    (
        "the server runs as the user vault and may only lock memory",
        "serve server -dev; field Uid | cut -f 1; field Gid | cut -f 1; field CapEff",
        "100\n1000\n0000000000004000",
    ),
    (
        "SKIP_SETCAP leaves out the right to lock memory",
        "SKIP_SETCAP=true serve server -dev; field CapEff",
        "0000000000000000",
    ),
    (
        "the default command refuses a storage that it would not use",
        f"VAULT_LOCAL_CONFIG='{RAFT}' timeout 60 docker-entrypoint.sh server -dev 2>&1 | grep -o 'only in memory'",
        "only in memory",
    ),
    (
        "VAULT_LOCAL_CONFIG configures the server",
        f"export VAULT_LOCAL_CONFIG='{RAFT}'; serve server; "
        "vault status | awk '/^(Initialized|Storage)/ { print $NF }'; "
        "stat -c '%U %a' /vault/config/local.json",
        "false\nraft\nvault 600",
    ),
    (
        "volumes become vault's",
        "docker-entrypoint.sh version > /dev/null; stat -c %U:%G /vault/*",
        "\n".join(["vault:vault"] * 4),
    ),
    (
        "SKIP_CHOWN leaves volumes alone",
        "SKIP_CHOWN=true docker-entrypoint.sh version > /dev/null; stat -c %U /vault/file",
        "root",
    ),
    (
        "VAULT_REDIRECT_INTERFACE gives the address of clients",
        "export VAULT_REDIRECT_INTERFACE=lo; docker-entrypoint.sh sh -c 'echo $VAULT_API_ADDR'; "
        "VAULT_API_ADDR=https://name:1234 docker-entrypoint.sh sh -c 'echo $VAULT_API_ADDR'",
        "http://127.0.0.1:8200\nhttps://127.0.0.1:1234",
    ),
    (
        "VAULT_CLUSTER_INTERFACE gives the address of other servers",
        "VAULT_CLUSTER_INTERFACE=lo docker-entrypoint.sh sh -c 'echo $VAULT_CLUSTER_ADDR'",
        "https://127.0.0.1:8201",
    ),
    (
        "an interface without an address is an error",
        "VAULT_CLUSTER_INTERFACE=none docker-entrypoint.sh version 2> /dev/null || echo failed",
        "failed",
    ),
    (
        "the server has four seconds to stop, unless the environment says otherwise",
        "docker-entrypoint.sh sh -c 'echo $COFFER_SHUTDOWN_TIMEOUT'; "
        "COFFER_SHUTDOWN_TIMEOUT=30s docker-entrypoint.sh sh -c 'echo $COFFER_SHUTDOWN_TIMEOUT'",
        "4s\n30s",
    ),
    ("SIGTERM stops the server", "serve server -dev; kill -TERM $(pidof vault); wait $server; echo $?", "0"),
    (
        "OpenBao's chart starts, probes and stops bao",
        "BAO_DEV_ROOT_TOKEN_ID=first serve bao server -dev; BAO_TOKEN=first bao read -field=id auth/token/lookup-self; "
        "echo; kill -TERM $(pidof bao); wait $server; echo $?",
        "first\n0",
    ),
    (
        "BAO_LOCAL_CONFIG configures a server that reads BAO_*",
        f"export BAO_LOCAL_CONFIG='{RAFT.replace('/vault/', '/openbao/')}' BAO_CLUSTER_INTERFACE=lo; serve server; "
        "grep -o 'Cluster Address.*' /tmp/log; cat /proc/$server/comm; stat -c %U /openbao/* | uniq",
        "Cluster Address: https://127.0.0.1:8201\nbao\nvault",
    ),
    (
        "server reads a file in /openbao/config once, also if a flag names it",
        f"echo '{RAFT}' > /openbao/config/a.json; serve server -config=/openbao/config/a.json; cat /proc/$server/comm",
        "bao",
    ),
    (
        "a client reads BAO_* unless it has VAULT_ADDR",
        "export BAO_TOKEN=b VAULT_TOKEN=v; docker-entrypoint.sh print token; "
        "unset VAULT_ADDR; docker-entrypoint.sh print token; docker-entrypoint.sh vault print token",
        "v\nb\nv",
    ),
]


@pytest.fixture(scope="module")
def root(image):
    possible = subprocess.run(
        ["unshare", "--mount", "--pid", "--net", "--fork", "--mount-proc", "chroot", "/", "true"],
        capture_output=True,
        text=True,
    )
    if possible.returncode != 0:
        raise Missing(f"this machine allows no containers: {possible.stderr.strip()}")
    return image.root


def test_the_libraries_are_complete(root):
    paths = {path.name: f"/{path.relative_to(root)}" for path in (root / "usr").rglob("*.so*")}
    (loader,) = (path for name, path in paths.items() if name.startswith("ld-linux"))
    assert "libcurl.so.4" in paths
    for path in set(paths.values()) - {loader}:
        listed = subprocess.run(["chroot", root, loader, "--list", path], capture_output=True, text=True)
        assert listed.returncode == 0, f"{path}: {listed.stdout}{listed.stderr}"
        assert "not found" not in listed.stdout, path


@pytest.mark.parametrize(("script", "expected"), [pytest.param(*rest, id=name) for name, *rest in SCRIPTS])
def test_in_the_container(root, tmp_path, script, expected):
    tmp_path.chmod(0o1777)
    server_logs.watch(tmp_path / "log")
    try:
        ran = subprocess.run(
            ["unshare", "--mount", "--pid", "--net", "--fork", "--kill-child"]
            + ["/bin/sh", "-c", CONTAINER, "sh", root, FUNCTIONS + script, tmp_path],
            capture_output=True,
            text=True,
            timeout=HANG_LIMIT,
        )
    finally:
        server_logs.release(tmp_path / "log")
    assert (ran.returncode, ran.stdout.strip()) == (0, expected.strip()), ran.stderr
