"""Writes a new archive for `test_answers.py`, with the answers that its data gives.

PYTHONPATH=Tests/System python3 -m data.stored.record PROGRAM COMMIT-formatN
"""

import argparse
import json
import os
import tarfile

from harness.client import Client
from harness.program import Program

from .archives import HERE
from .contents import READS, VOLATILE, WRAP_TTL, WRITES


def filled(body, values):
    """The body with the values that `{name}` stands for."""
    if isinstance(body, dict):
        return {key: filled(value, values) for key, value in body.items()}
    if isinstance(body, str) and body[:1] == "{" and body[1:-1] in values:
        return values[body[1:-1]]
    return body


def without(names, value):
    if isinstance(value, dict):
        return {key: without(names, member) for key, member in value.items() if key not in names}
    return value


def reading(program, values, read):
    """Status and content of an answer, without what is new each time."""
    method, path, body, token = read
    answer = Client(program, values.get(token)).answer(method, path, filled(body, values))
    content = answer.json or {}
    return {
        "status": answer.status,
        **{
            part: without(VOLATILE.get(path, ()), content[part])
            for part in ("data", "auth", "errors")
            if content.get(part)
        },
    }


def fill(program):
    """Returns the values that clients keep."""
    values = {"root_token": program.root}
    for method, path, body, kept in WRITES:
        headers = [WRAP_TTL] if path == "sys/wrapping/wrap" else []
        answer = Client(program, program.root).request(method, path, body, headers)
        for key, place in kept.items():
            value = answer
            for step in place.split("."):
                value = value[step]
            values[key] = value
    return values


def record(binary, name):
    program = Program(binary)
    try:
        program.start()
        values = fill(program)
        # Some reads use things up, so the store is packed before them.
        program.stop()
        with tarfile.open(HERE / f"{name}.tar.gz", "w:gz") as tar:
            for part in ("seal.key", "raft"):
                tar.add(os.path.join(program.folder, part), part)
        program.start()
        answers = [reading(program, values, read) for read in READS]
    finally:
        program.remove()
    stored = {"key_id": program.key_id, "values": values, "reads": READS, "answers": answers}
    (HERE / f"{name}.json").write_text(json.dumps(stored, indent=1, ensure_ascii=False) + "\n", encoding="utf-8")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("name")
    options = parser.parse_args()
    record(options.program, options.name)
