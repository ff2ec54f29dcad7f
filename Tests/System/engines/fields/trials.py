"""Writes one field after the other and reads it again. The recorder does this with Vault, and the test with Coffer."""

import json
import re
from pathlib import Path

from .subject import SECRET

RECORDING = Path(__file__).parent / "vault-reads.txt"
# The line of the recording that has the read after a write of only the subject's base.
BASE = "(base)"
REFUSED, FAILED, ABSENT = "(refused)", "(failed)", "(absent)"
# Members of these objects are compared one by one.
NESTED = ("config", "connection_details")


def recorded():
    """{subject: {field: {"value": the sample, step: outcome}}}"""
    subjects = {}
    for line in RECORDING.read_text().splitlines():
        if not line.startswith("#"):
            subject, name, text = line.split(" ", 2)
            subjects.setdefault(subject, {})[name] = json.loads(text)
    return subjects


class Trials:
    """For one subject on one server. An outcome is REFUSED, FAILED, or the members that differ from the base's read."""

    def __init__(self, connection, subject, values):
        self.connection, self.subject, self.values = connection, subject, dict(values)
        # Reads that contained a secret.
        self.leaks = []
        # (field, value) of all writes, for members that vary only if the server has chosen them.
        self.written = []
        self.path = None
        self.values["server"] = f"http://127.0.0.1:{connection.port}/"
        self.mount = self.mount_of(subject.path)
        self.enable("sys/auth/userpass")
        self.enable("sys/auth/approle")
        self.values["accessor"] = self.require("GET", "sys/auth/userpass")["data"]["accessor"]
        self.require("POST", "sys/policies/password/letters", {"policy": 'length=20\nrule "charset" {charset="abc"}'})
        self.prepare()
        self.base = self.write(subject.base)
        assert isinstance(self.base, dict), f"{subject.name}: {self.last_answer}"

    @staticmethod
    def mount_of(path):
        parts = path.split("/")
        if parts[-1] == "tune":
            return "/".join(parts[:-1])
        if parts[0] == "auth":
            return None if parts[1] == "token" else f"sys/auth/{parts[1]}"
        return None if parts[0] in ("identity", "secret", "sys") else f"sys/mounts/{parts[0]}"

    def steps(self, name, value, is_duration):
        """The outcomes of the writes of one field."""
        base = {**self.subject.base, **self.subject.companions.get(name, {})}
        empty = 0 if is_duration else type(value)()
        without = {key: each for key, each in base.items() if key != name}
        sample = {**base, name: value}

        self.reset()
        found = {"set": self.changes(sample)}
        if isinstance(found["set"], dict):
            found["omitted"] = self.changes(without)
            if found["omitted"] != found["set"]:
                self.post(sample)
            found["emptied"] = self.changes({**base, name: empty})
            if isinstance(value, bool):
                found["omitted-again"] = self.changes(without)
            elif empty != "" and not isinstance(value, dict):
                # What the command line sends for `name=`.
                self.post(sample)
                found["blanked"] = self.changes({**base, name: ""})
        self.reset()
        found["empty"] = self.changes({**base, name: empty})
        return found

    def changes(self, fields):
        read = self.write(fields)
        if not isinstance(read, dict):
            return read
        keys = sorted({*read, *self.base})
        return {key: read.get(key, ABSENT) for key in keys if read.get(key, ABSENT) != self.base.get(key, ABSENT)}

    def post(self, fields):
        self.written += [each for each in fields.items() if each[0] in self.subject.varying]
        # An object that is named by its ID is created at the path without one.
        path = self.path or re.sub(r"(/id)?/\{\{new\}\}", "", self.subject.path)
        return self.send("POST", path, {key: value for key, value in fields.items() if value is not None})

    def write(self, fields):
        """The read after this write."""
        answer = self.last_answer = self.post(fields)
        if answer.status >= 400:
            return REFUSED if answer.status < 500 else FAILED
        if self.path is None:
            is_new = "{{new}}" in self.subject.path
            self.path = self.subject.path.replace("{{new}}", self.identifier(answer.json) if is_new else "")
        answer = self.send("GET", self.subject.read or self.path)
        if answer.status >= 500:
            return FAILED
        if SECRET.encode() in answer.body or b"PRIVATE KEY" in answer.body:
            self.leaks.append(sorted(fields))
        return self.members((answer.json or {}).get("data") or {})

    def members(self, data):
        text = json.dumps(data)
        for name, value in sorted(self.values.items(), key=lambda item: -len(item[1])):
            inside = json.dumps(value.strip())[1:-1]
            if value.endswith("\n"):
                text = text.replace(inside + "\\n", "{{" + name + "}}").replace(inside, "{{trimmed " + name + "}}")
            else:
                text = text.replace(inside, "{{" + name + "}}")
        members = {}
        for key, value in json.loads(text).items():
            if key in NESTED and isinstance(value, dict):
                members.update({f"{key}.{inner}": each for inner, each in value.items()})
            else:
                is_generated = key in self.subject.varying and value and (key, value) not in self.written
                members[key] = "(varies)" if is_generated else value
        return members

    def reset(self):
        if self.subject.reset == "mount":
            self.require("DELETE", self.mount)
            self.prepare()
        elif self.subject.reset != "delete":
            self.require("POST", self.subject.path, self.subject.reset)
        elif self.path:
            self.require("DELETE", self.path)
        self.path = None

    def prepare(self):
        if self.mount:
            self.enable(self.mount)
        for path, fields, *name in self.subject.needs:
            answer = self.require("POST", path, fields)
            if name:
                self.values[name[0]] = self.identifier(answer)

    def close(self):
        """Leaves the server as it was, for the next subject."""
        if self.subject.reset != "mount":
            self.reset()
        if self.mount:
            self.require("DELETE", self.mount)
        for path, _, *name in self.subject.needs:
            if name:
                self.require("DELETE", f"{path}{'' if 'mfa' in path else '/id'}/{self.values[name[0]]}")

    def enable(self, mount):
        if self.send("GET", mount).status != 200:
            self.require("POST", mount, {"type": mount.rsplit("/", 1)[1]})

    @staticmethod
    def identifier(response):
        return response["data"].get("id") or response["data"]["method_id"]

    def send(self, method, path, fields=None):
        def value(match):
            return json.dumps(self.values[match[1]])[1:-1] if match[1] in self.values else match[0]

        body = None if fields is None else re.sub(r"\{\{(\w+)\}\}", value, json.dumps(fields)).encode()
        return self.connection.request(method, "/v1/" + path, body)

    def require(self, method, path, fields=None):
        answer = self.send(method, path, fields)
        assert answer.status < 300, f"{self.subject.name}: {method} {path}: {answer}"
        return answer.json
