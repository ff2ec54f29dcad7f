"""The test plugin in the chart's pods, under the Pod Security level "restricted".

The tests share one installation of three nodes, and follow docs/operate/plugins.md in its order.
"""

import base64
import hashlib
import json
import os
import re
import subprocess
import types
from pathlib import Path

import pytest

from harness.paths import ROOT
from harness.programs import Missing
from plugins.puppets import Handler, Service, built, has_landlock

from .installation import CHART, Installation, secret
from .namespace import Namespace

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]

SEAL = 'seal "static" {\ncurrent_key_id = "1"\ncurrent_key = "file:///vault/userconfig/seal-key/key"\n}\n'
ACCESS = """
policy "shop" {
  policy = <<END
path "puppet/credentials/shop" { capabilities = ["read"] }
END
}
kubernetes_role "kubernetes" "shop" {
  bound_service_account_names      = ["shop"]
  bound_service_account_namespaces = ["shop"]
  token_policies                   = ["shop"]
}
"""
SEAL_KEY = "/vault/userconfig/seal-key/key"
TOKEN = "/var/run/secrets/kubernetes.io/serviceaccount/token"
# Nothing has loaded this image, and the node does not ask a registry for it.
UNAVAILABLE = {"image": "localhost/puppet:typo", "files": {"typo": "/puppet"}, "pullPolicy": "Never"}


def program(version):
    """Each version has a checksum of its own."""
    return built("puppet").read_bytes() + version.encode()


class Site(Installation):
    def __init__(self, binary, cluster, image, folder, service):
        super().__init__(binary, cluster, image, folder)
        self.service, self.reports = service, []
        service.puppets["puppet"] = types.SimpleNamespace(receive=lambda report: self.reports.append(report) or {})
        self.values |= {"injector": {"enabled": False}, "configuration": {"files": {"shop.hcl": ACCESS}}}
        self.server = self.values["server"]
        self.server |= {"extraVolumes": [{"type": "secret", "name": "seal-key"}], "extraConfig": SEAL}
        self.server["plugins"] = [self.load_plugin("1.0.0")]

    def load(self, root, config, name, *flags):
        archive = self.folder / "image.tar"
        command = [ROOT / "Scripts/Release/oci-archive", root, config, name, archive, *flags]
        subprocess.run(command, check=True, capture_output=True)
        self.cluster.ctr("images", "import", str(archive))

    def load_plugin(self, version):
        """Like OpenBao's images, it has one file. That is not even executable."""
        root, config, name = self.folder / version, self.folder / "config.json", f"localhost/puppet:{version}"
        root.mkdir()
        (root / "puppet").write_bytes(program(version))
        (root / "puppet").chmod(0o644)
        config.write_text('{"Entrypoint": ["/puppet"]}')
        self.load(root, config, name)
        return {"image": name, "files": {f"puppet-{version}": "/puppet"}}

    def upgrade(self, **server):
        """With these values for this one time."""
        self.values["server"] = self.server | server
        return self.helm("upgrade", "--install", "coffer", CHART)

    def roll_out(self):
        done = self.upgrade()
        assert done.returncode == 0, done.stderr
        self.await_ready()
        self.await_voters(3)

    def pods(self):
        return self.kubectl("get pods -l component=server -o=jsonpath={..metadata.uid}").split()

    def leader(self):
        return self.kubectl("get pods -l vault-active=true -o=jsonpath={.items[0].metadata.name}")

    def data(self, *words):
        return json.loads(self.output(words[0], "-format=json", *words[1:]))["data"]

    def register(self, version):
        checksum = hashlib.sha256(program(version)).hexdigest()
        variable = f"PUPPET_SERVICE={self.service.url}/puppet"
        flags = [f"-command=puppet-{version}", f"-sha256={checksum}", f"-version={version}", f"-env={variable}"]
        self.output("plugin", "register", *flags, "secret", "puppet")

    def calls(self, call):
        return [each for each in self.reports[:] if each["call"] == call]

    def inside(self, way, path="", pid=0):
        """The error that the plugin gets, or an empty text."""
        file = self.folder / "attempt.json"
        file.write_text(json.dumps({"way": way, "path": path, "pid": pid}))
        return self.data("write", "puppet/attempt", f"@{file}")["outcome"]

    def outside(self, way, path=""):
        """The same program makes the attempt in the same container, without the sandbox."""
        attempt = json.dumps({"way": way, "path": path})
        return self.kubectl(f"exec {self.leader()} -- /vault/plugins/puppet-1.0.0 attempt", attempt)


@pytest.fixture(scope="module")
def coffer(cluster, binary, image, tmp_path_factory):
    if not has_landlock():
        raise Missing("the sandbox needs a kernel with Landlock")
    Namespace(cluster, "coffer", image).restrict()
    with Service(Handler, host=cluster.node, puppets={}) as service:
        site = Site(binary, cluster, image, tmp_path_factory.mktemp("plugins"), service)
        site.deploy(json.dumps(secret("seal-key", {"key": base64.b64encode(os.urandom(32)).decode()})))
        site.roll_out()
        site.register("1.0.0")
        site.output("secrets", "enable", "puppet")
        yield site


@pytest.fixture(scope="module")
def shop(coffer, image):
    shop = Namespace(coffer.cluster, "shop", image)
    shop.restrict()
    manifests = Path(__file__).with_name("plugin-client.yaml").read_text()
    coffer.eventually(lambda: shop.apply(manifests), "the operator has installed its definitions")
    shop.await_ready("shop")
    return shop


@pytest.fixture(autouse=True)
def report(cluster):
    yield
    print(cluster.describe("coffer"))  # pytest shows this if the test fails.


def password_in(shop):
    return shop.kubectl("exec shop -- /bin/busybox cat /login/password")


def test_a_credential_reaches_a_pod(coffer, shop):
    assert [each["password"] for each in coffer.calls("issue")] == [password_in(shop)]


def test_each_pod_has_only_the_program_in_a_folder_that_it_cannot_write(coffer):
    for pod in ("coffer-0", "coffer-1", "coffer-2"):
        assert coffer.kubectl(f"exec {pod} -- ls -A /vault/plugins").split() == ["puppet-1.0.0"]
    assert coffer.outside("create", "/vault/plugins/new") == "read-only file system"


def test_the_plugins_image_gets_no_token(coffer):
    copier, plugin = json.loads(coffer.kubectl("get pod coffer-0 -o=json"))["spec"]["initContainers"]
    assert ["kube-api-access" in json.dumps(each) for each in (copier, plugin)] == [True, False]


def test_the_plugin_can_write_its_own_folder(coffer):
    start = coffer.calls("start")[-1]
    assert (start["uid"], coffer.inside("create", start["environment"]["TMPDIR"] + "/mine")) == (100, "")


@pytest.mark.parametrize(
    ("way", "path"),
    [
        ("read", SEAL_KEY),
        ("read", TOKEN),
        ("read", "/vault/tls/tls.key"),
        ("write", "/vault/tls/tls.key"),
        ("read", "/vault/config/coffer.hcl"),
        ("read", "/vault/audit/audit.log"),
        ("list", "/vault/data"),
        ("create", "/vault/data/new"),
        ("read", "{data}"),
        ("write", "{data}"),
    ],
)
def test_the_plugin_is_refused_what_the_servers_user_may_do(coffer, way, path):
    if path == "{data}":
        path = coffer.kubectl(f"exec {coffer.leader()} -- find /vault/data -type f -size +1").split()[0]
    assert (coffer.inside(way, path).endswith("permission denied"), coffer.outside(way, path)) == (True, "")
    if way == "create":
        assert coffer.outside("remove", path) == ""


def test_the_plugin_cannot_use_the_operators_socket(coffer):
    """The newest Landlock refuses the connection. With older ones, the server ends it."""
    # Without them, the server refuses everybody's question about a root token.
    coffer.output("operator", "recovery-keys", "create")
    attempt = ("ask socket", "/vault/data/operator.sock")
    assert coffer.outside(*attempt) == ""
    assert re.search("permission denied|EOF|connection reset|broken pipe", coffer.inside(*attempt))


def test_the_plugin_cannot_reach_the_servers_memory(coffer):
    """The server closes its memory to its whole user, so only `cmdline` shows what the sandbox adds."""
    pid = int(coffer.kubectl(f"exec {coffer.leader()} -- pidof vault"))
    assert coffer.outside("read", f"/proc/{pid}/cmdline") == ""
    for entry in ("mem", "environ", "cmdline"):
        assert coffer.inside("read", f"/proc/{pid}/{entry}") == "permission denied"
    for way in ("ptrace", "process_vm_readv", "kill"):
        assert coffer.inside(way, pid=pid) == "function not implemented"


def test_the_hook_refuses_a_missing_file_and_an_unavailable_image(coffer):
    before = coffer.pods()
    done = coffer.upgrade(plugins=[{**coffer.server["plugins"][0], "files": {"puppet-1.0.0": "/typo"}}])
    assert done.returncode != 0 and "localhost/puppet:1.0.0 has no file /typo" in done.stderr, done.stderr
    done = coffer.upgrade(plugins=[*coffer.server["plugins"], UNAVAILABLE], upgradeCheck={"deadlineSeconds": 30})
    assert done.returncode != 0 and "pre-upgrade" in done.stderr, done.stderr
    assert "DeadlineExceeded" in coffer.kubectl("get jobs -o=jsonpath={..conditions[*].reason}")
    assert "localhost/puppet:typo" in coffer.kubectl("events --types=Warning")
    assert coffer.pods() == before


def test_a_new_version_takes_over_the_lease(coffer, shop):
    coffer.server["plugins"].append(coffer.load_plugin("1.1.0"))
    coffer.roll_out()
    coffer.register("1.1.0")
    coffer.output("secrets", "tune", "-plugin-version=1.1.0", "puppet")
    coffer.output("plugin", "reload", "-plugin=puppet")
    coffer.output("plugin", "deregister", "-version=1.0.0", "secret", "puppet")
    mount = coffer.data("read", "sys/mounts/puppet")
    assert mount["running_sha256"] == hashlib.sha256(program("1.1.0")).hexdigest()
    coffer.output(
        "lease", "renew", shop.field("vaultdynamicsecrets.secrets.hashicorp.com/login", ".status.secretLease.id")
    )
    assert coffer.calls("renew")[-1]["data"] == {"password": password_in(shop)}


def test_an_unavailable_image_keeps_one_pod_from_starting(coffer):
    done = coffer.upgrade(plugins=[*coffer.server["plugins"], UNAVAILABLE], upgradeCheck={"plugins": False})
    assert done.returncode == 0, done.stderr
    coffer.eventually(lambda: "Init:ErrImageNeverPull" in coffer.kubectl("get pod coffer-2"), "the last pod waits")
    assert coffer.data("read", "puppet/credentials/other")["password"]


def test_an_image_with_the_plugin_in_it_needs_no_other(coffer, binary, shop):
    subprocess.run([ROOT / "Scripts/Release/image", binary, coffer.folder / "own"], check=True, capture_output=True)
    root = coffer.folder / "own/root"
    file = root / "usr/local/libexec/coffer/puppet-1.1.0"
    file.parent.mkdir(parents=True)
    file.write_bytes(program("1.1.0"))
    for path in (file, file.parent, file.parent.parent):
        path.chmod(0o755)
    owners = ["--owner", "100:1000", "home/vault", "vault", "openbao"]
    coffer.load(root, ROOT / "Deploy/Image/config.json", "localhost/coffer-with-plugins:1", *owners)
    coffer.server |= {
        "image": {"repository": "localhost/coffer-with-plugins", "tag": "1"},
        "plugins": [],
        "extraConfig": SEAL + 'plugin_directory = "/usr/local/libexec/coffer"',
    }
    coffer.roll_out()
    assert coffer.kubectl("get pods -l component=server -o=jsonpath={..initContainers}") == ""
    assert coffer.inside("read", SEAL_KEY) == "permission denied"

    revoked = {"password": password_in(shop)}
    shop.kubectl("delete vaultdynamicsecrets.secrets.hashicorp.com/login")
    coffer.eventually(lambda: revoked in [each["data"] for each in coffer.calls("revoke")], "the plugin revokes")
