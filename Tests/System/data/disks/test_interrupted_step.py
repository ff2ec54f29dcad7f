"""A kill can leave parts of commits in the state database. They are served only if the log has the other parts."""

import os
import re
import shutil
import struct
from pathlib import Path

import pytest

from harness.client import Client

from ..crash.damage import last_segment, overwrite
from .folder import copy_of, database, diagnose, operator, refusal

# Each secret has two keys, and one transaction takes 1,024.
NAMES = [f"key{number:04}" for number in range(520)]
# Offsets in each of LMDB's two meta pages.
CONTENT, PAGE_SIZE, TRANSACTION = 16, 40, 144


def undo_last_transaction(path):
    """A transaction counts when its meta page is written, so this leaves what a kill just before that would."""
    data = path.read_bytes()
    (size,) = struct.unpack_from("<I", data, PAGE_SIZE)
    older, newer = sorted((0, size), key=lambda page: struct.unpack_from("<Q", data, page + TRANSACTION))
    overwrite(path, newer + CONTENT, data[older + CONTENT : older + size])


@pytest.fixture(scope="module")
def original(module_servers):
    server = module_servers.start()
    client = Client(server, server.root)
    client.write("sys/mounts/kv", type="kv-v2")
    client.write("kv/data/before", data={"value": "before"})
    server.stop()
    before = database(server).read_bytes()
    server.start()
    client = Client(server, server.root)
    for name in NAMES:
        client.write(f"kv/data/{name}", data={"value": name})
    server.stop()
    database(server).write_bytes(before)
    # This replays the log, and writes all of it in one step.
    assert operator(server, "recover", server.store)[0] == 0
    undo_last_transaction(database(server))
    return server


@pytest.fixture
def interrupted(original, servers):
    return copy_of(original, servers)


def lose_last_frame(server):
    path, _, frames = last_segment(server.store)
    os.truncate(path, frames[-1][0])


def lose_log(server):
    shutil.rmtree(Path(server.store, "log"))


def lose_all_but_three_frames(server):
    path, _, frames = last_segment(server.store)
    os.truncate(path, frames[3][0])


def lose_header(server):
    os.truncate(last_segment(server.store)[0], 0)


def break_frame(server, place):
    path, _, frames = last_segment(server.store)
    overwrite(path, frames[place][0] + 24, b"damaged!")


def salvaged(server):
    status, text = operator(server, "recover", "-salvage", server.store)
    assert status == 0 and "stay incomplete" in text, text
    assert operator(server, "recover", server.store)[0] == 0
    server.start()
    return Client(server, server.root)


def value(client, name):
    return client.read(f"kv/data/{name}")["data"]["value"]


def test_the_log_completes_the_step(interrupted):
    assert "[ ok ] data: " in diagnose(interrupted)[1]
    interrupted.start()
    interrupted.stop()
    lose_log(interrupted)
    assert "has data in its state database" in operator(interrupted, "recover", interrupted.store)[1]
    interrupted.start()
    client = Client(interrupted, interrupted.root)
    assert [value(client, name) for name in NAMES] == NAMES


@pytest.mark.parametrize("loss", [lose_last_frame, lose_all_but_three_frames, lose_log])
def test_without_the_entries_it_is_refused_until_it_is_salvaged(interrupted, loss):
    server = interrupted
    loss(server)
    for attempt in (diagnose, lambda _: (1, refusal(server)), lambda _: operator(server, "recover", server.store)):
        status, text = attempt(server)
        assert status == 1 and "only parts of the entries" in text and "-salvage" in text, text
        assert "intact" not in text
    assert value(salvaged(server), "before") == "before"


def test_a_log_without_a_header_is_set_aside(interrupted):
    lose_header(interrupted)
    assert value(salvaged(interrupted), "before") == "before"
    assert list(Path(interrupted.store).glob("old-*/log/*.log"))


def test_a_damaged_header_costs_nothing_if_its_salt_is_intact(interrupted):
    overwrite(last_segment(interrupted.store)[0], 0, b"damaged!")
    client = salvaged(interrupted)
    assert [value(client, name) for name in NAMES] == NAMES


def test_the_report_names_the_lost_entries(interrupted):
    break_frame(interrupted, -2)
    text = operator(interrupted, "recover", "-salvage", interrupted.store)[1]
    first, last = re.search(r"Entries (\d+) to (\d+) are lost", text).groups()
    assert int(last) == int(first) + 1


@pytest.mark.parametrize(("place", "kept"), [(2, NAMES), (-2, NAMES[:-2])], ids=["in the state", "in the step"])
def test_a_broken_frame_costs_only_later_writes_that_the_state_lacks(interrupted, place, kept):
    break_frame(interrupted, place)
    text = refusal(interrupted)
    assert "broken frame" in text and "the state database needs the log" in text, text
    client = salvaged(interrupted)
    assert [value(client, name) for name in kept] == kept
    client.write("kv/data/after", data={"value": "after"})
    interrupted.kill()
    interrupted.start()
    assert value(Client(interrupted, interrupted.root), "after") == "after"
