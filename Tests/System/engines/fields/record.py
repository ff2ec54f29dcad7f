"""Writes `vault-reads.txt` again. As root, in Tests/System:

../../.build/python/bin/python -m engines.fields.record PATH_OF_VAULT [SUBJECT…]
"""

import json
import os
import re
import sys
from fnmatch import fnmatchcase

from harness import network, programs
from harness.client import Client
from harness.program import Program
from security.fields.documents import request_fields

from .subject import SAMPLES_BY_NAME, SAMPLES_BY_TYPE
from .subjects import LEFT_OUT, SUBJECTS
from .surroundings import surroundings
from .trials import BASE, RECORDING, Trials, recorded

# Parameters of reads and lists, and second names for the object in the path.
NOT_SETTINGS = ("read_snapshot_id", "recover_snapshot_id", "exclude_deleted", "id")


def route(subject):
    return subject.route or re.sub(r"/(x|\{\{new\}\})(?=/|$)", "/{}", subject.path)


def require_all_routes(document, fields):
    patterns = [*" ".join(LEFT_OUT).split(), *map(route, SUBJECTS)]
    for path, item in document["paths"].items():
        path = re.sub(r"\{[^}]*\}", "{}", path).strip("/")
        if "get" in item and "post" in item and fields[path]:
            assert any(fnmatchcase(path, pattern) for pattern in patterns), f"{path} is no subject"


def record(server, subject, schemas, values):
    trials = Trials(server.connection(), subject, values)
    lines = {BASE: trials.base}
    for name in sorted(subject.only or {*schemas} - {*NOT_SETTINGS}):
        if subject.is_variant and name.startswith("token_"):
            continue
        schema = schemas.get(name, {})
        is_duration = schema.get("format") in ("duration", "seconds")
        usual = SAMPLES_BY_NAME.get(name, SAMPLES_BY_TYPE.get("duration" if is_duration else schema.get("type")))
        value = subject.samples.get(name, usual)
        lines[name] = {"value": value, "is_duration": is_duration, **trials.steps(name, value, is_duration)}
    trials.close()
    return lines


def main(vault, *names):
    os.environ["PATH"] = programs.search_path()
    os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
    subjects = recorded() if names else {}
    with network.private_network(), surroundings() as values:
        server = Program(vault, dev=True)
        try:
            server.start()
            client = Client(server, server.root)
            version = client.request("GET", "sys/health")["version"]
            fields = request_fields(client.request)
            require_all_routes(client.request("GET", "sys/internal/specs/openapi"), fields)
            for subject in SUBJECTS:
                if not names or subject.name in names:
                    subjects[subject.name] = record(server, subject, fields[route(subject)], values)
        finally:
            server.remove()
    with RECORDING.open("w") as file:
        print(f"# SUBJECT FIELD OUTCOMES, from Vault {version}. Written by record.py.", file=file)
        for subject in SUBJECTS:
            for name, outcomes in subjects[subject.name].items():
                print(subject.name, name, json.dumps(outcomes, separators=(",", ":")), file=file)


if __name__ == "__main__":
    main(*sys.argv[1:])
