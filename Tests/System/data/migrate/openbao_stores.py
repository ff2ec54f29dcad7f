"""The stores in the folder `openbao`, which an OpenBao with the settings of its users has written."""

import json
import tarfile

from harness.ports import free_port

from .recorded import HERE
from .server import Server, migrate, seal_stanza

STATIC_KEY = "0123456789abcdef" * 4
STATIC_SEAL = seal_stanza("static", {"current_key_id": "one", "current_key": STATIC_KEY})
AUDIT = 'audit "file" "to-file" {\n  options {\n    file_path = "audit.log"\n  }\n}\n'
LONG_LEASES = 'max_lease_ttl = "438000h"\ndefault_lease_ttl = "175200h"\n'
# OpenBao counts the changes of a secret's metadata.
ONLY_OPENBAO = {"current_metadata_version", "metadata_cas_required"}


class Store:
    def __init__(self, binary, folder, name):
        self.binary, self.folder = binary, folder
        with tarfile.open(HERE / "openbao" / f"{name}.tar.xz") as archive:
            for member in archive:
                if member.isfile():
                    (folder / member.name).parent.mkdir(parents=True, exist_ok=True)
                    (folder / member.name).write_bytes(archive.extractfile(member).read())
        facts = json.loads((folder / "expected.json").read_text())
        self.keys, self.token = facts["unseal_keys"][: facts["threshold"]], facts["token"]
        self.recovery_keys = facts.get("recovery_keys", [])[: facts["threshold"]]
        self.questions = facts["questions"]

    def server(self, extra="", data="data", **options):
        return Server(self.binary, self.folder, self.folder / data, free_port(), LONG_LEASES + extra, **options)

    def convert(self, *flags, source="snapshot.snap"):
        """Into the folder `new`."""
        return migrate(self.binary, self.folder / "new", self.folder / source, self.keys, *flags)

    def wrong_answers(self, server):
        """The paths of the questions that the server answers differently from OpenBao."""
        wrong = []
        for question in self.questions:
            path = question.get("namespace", "").rstrip("/") + "/" + question["path"]
            token = question.get("token", self.token)
            status, answer = server.send(question["method"], path.lstrip("/"), question.get("body"), token)
            if status != question["status"] or not has(
                answer.get("auth") or answer.get("data") or {}, question["expected"]
            ):
                wrong.append(question["path"])
        return wrong


def has(answer, expected):
    if isinstance(expected, dict):
        names = expected.keys() - ONLY_OPENBAO
        return isinstance(answer, dict) and all(has(answer.get(name), expected[name]) for name in names)
    if isinstance(expected, list):
        return isinstance(answer, list) and sorted(map(str, expected)) == sorted(map(str, answer))
    return answer == expected
