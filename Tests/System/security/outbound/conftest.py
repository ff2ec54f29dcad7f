"""A server that has credentials of every kind, in a network that has only loopback."""

import contextlib
import itertools
import json

import pytest

from harness.api_server import POD_FOLDER
from harness.client import Client
from harness.server_certificate import ServerCertificate

from .peers import ALLOWED, Peer, web


class Administrator(Client):
    """Works in one namespace."""

    numbers = itertools.count()

    def __init__(self, server, namespace=""):
        super().__init__(server, server.root)
        self.namespace = namespace

    def answer(self, method, path, fields=None, headers=()):
        return super().answer(method, self.namespace + path, fields, headers)

    def mount(self, kind):
        """The path of a new mount. The kind of an auth method begins with `auth/`."""
        path = f"{kind}{next(self.numbers)}"
        self.write(("sys/" if kind.startswith("auth/") else "sys/mounts/") + path, type=kind.removeprefix("auth/"))
        return path

    def errors(self, path, **fields):
        """Of a write. Empty if it succeeds."""
        answer = self.answer("POST", path, fields)
        return json.dumps(answer.json["errors"]) if answer.status >= 400 else ""

    def connect(self, database, url="", **fields):
        """The errors of a new connection to a database."""
        path = self.mount("database") + "/config/db"
        return self.errors(path, plugin_name=f"{database}-database-plugin", connection_url=url, **fields)


@pytest.fixture(scope="module")
def listen(private_network):
    with contextlib.ExitStack() as peers:
        yield lambda *arguments, **options: peers.enter_context(Peer(*arguments, **options))


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    """The server's home folder, which is also that of its pod's ServiceAccount."""
    folder = tmp_path_factory.mktemp("home")
    (folder / "token").write_text("own-pod-token")
    (folder / ".pg_service.conf").write_text("[own]\npassword=own-password\ndbname=own-database\nkeepalives=1\n")
    (folder / "server.hcl").write_text(f'namespace_allowed_networks = ["{ALLOWED}/32"]')
    return folder


@pytest.fixture(scope="module")
def certificate(home):
    return ServerCertificate(home, [ALLOWED])


@pytest.fixture(scope="module")
def own_cluster(listen, certificate):
    """Confirms every token."""
    review = {"status": {"authenticated": True, "user": {"username": "system:serviceaccount:shop:app", "uid": "1"}}}
    return listen(talk=web(lambda peer: review), tls=certificate)


@pytest.fixture(scope="module")
def proxy(listen):
    return listen(talk=web())


@pytest.fixture(scope="module")
def root(own_cluster, proxy, home, module_servers):
    server = module_servers.prepare(dev=True)
    in_pod = f'mount -t tmpfs tmpfs /run && mkdir -p {POD_FOLDER} && mount --bind "$HOME" {POD_FOLDER} && exec "$@"'
    server.prefix = ["unshare", "--mount", "sh", "-c", in_pod, "sh"]
    server.environment = {
        "HOME": str(home),
        "PGSERVICE": "own",
        "PGPASSWORD": "own-password",
        "PGOPTIONS": "-c own-option=1",
        "MYSQL_PWD": "own-password",
        "AWS_ACCESS_KEY_ID": "own-key",
        "AWS_SECRET_ACCESS_KEY": "own-secret",
        "AWS_EC2_METADATA_DISABLED": "true",
        "http_proxy": proxy.url,
        "NO_PROXY": "",
        "no_proxy": "",
        "KUBERNETES_SERVICE_HOST": ALLOWED,
        "KUBERNETES_SERVICE_PORT": str(own_cluster.port),
        "KUBERNETES_SERVICE_PORT_HTTPS": str(own_cluster.port),
    }
    server.start(flags=[f"-config={home}/server.hcl"])
    return Administrator(server)


@pytest.fixture(scope="module")
def tenant(root):
    root.write("sys/namespaces/a")
    root.write("a/sys/namespaces/b")
    return Administrator(root.server, "a/b/")
