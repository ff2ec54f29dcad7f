"""Opens the archives in this folder. Their names begin with the commit whose program wrote them."""

import difflib
import json
import shutil
import tarfile
import time
from pathlib import Path

from harness.faults import Clock
from harness.program import Program

HERE = Path(__file__).parent


def unpack(archive, folder):
    """Returns the one folder that the archive has."""
    with tarfile.open(archive) as tar:
        tar.extractall(folder)
    (unpacked,) = folder.iterdir()
    return unpacked


class StoredNode(Program):
    """A server on one data folder of an unpacked archive, with the settings that wrote it."""

    def __init__(self, binary, unpacked, data, node, port=None, join=None):
        """A node of a cluster has stored its port, and `join` is the port of the first node."""
        self.unpacked, self.data, self.stored_port, self.join = unpacked, data, port, join
        super().__init__(binary, node=node)
        self.root = (unpacked / "root-token").read_text().strip()

    @property
    def store(self):
        return self.unpacked / self.data

    def configure(self, extra="", listener=""):
        self.port = self.stored_port or self.port
        self.store.mkdir(mode=0o700, exist_ok=True)
        join = f'retry_join {{ leader_api_addr = "http://127.0.0.1:{self.join}" }}' if self.join else ""
        cluster = f'cluster_addr = "https://127.0.0.1:{self.port + 1}"' if self.stored_port else ""
        Path(self.folder, "server.hcl").write_text(f"""
storage "raft" {{
  path    = "{self.store}"
  node_id = "{self.node}"
  {join}
}}
listener "tcp" {{
  address     = "127.0.0.1:{self.port}"
  tls_disable = true
}}
seal "static" {{
  current_key_id = "k1"
  current_key    = "file://{self.unpacked}/seal.key"
}}
api_addr      = "{self.url}"
disable_mlock = true
{cluster}
""")


class StoppedServer:
    """An archive with the folder `server`, and with `facts.json`, which has at least its root token and its time."""

    def __init__(self, name, folder):
        self.folder = unpack(HERE / f"{name}.tar.gz", folder / "archive")
        self.facts = json.loads((self.folder / "facts.json").read_text())

    def prepare(self, servers, **options):
        """Its clock shows two minutes after the archive's time, so that nothing has expired."""
        server = servers.prepare(**options)
        shutil.copytree(self.folder / "server", server.folder, dirs_exist_ok=True)
        server.root = self.facts["root_token"]
        Clock(server).shift(self.facts["time"] + 120 - int(time.time()))
        return server

    def start(self, servers, **options):
        server = self.prepare(servers, **options)
        server.start()
        return server


def shown(value, *names):
    """A value as the file `expected` has it. Later releases may add fields, so `names` can say which ones count."""
    value = {name: value.get(name) for name in names} if names else value
    return json.dumps(value, indent=2, sort_keys=True, ensure_ascii=False)


def changes(unpacked, state):
    """The differences between the archive's file `expected` and these pieces of text. Empty if there are none."""
    expected, now = (unpacked / "expected").read_text(encoding="utf-8"), "".join(f"{piece}\n" for piece in state)
    return "".join(difflib.unified_diff(expected.splitlines(True), now.splitlines(True), "stored", "now"))
