"""Damages the end of a Raft log as a torn write, a cut file or flipped bits would.

Each kind needs a segment with two frames. It returns what it did, and what a server must then do: serve "all" that was
acknowledged, serve it with the last group "missing", serve "any" prefix, or have "refused" the log.
"""

import os
import struct


def last_segment(store):
    """The path of the newest segment, its bytes, and its frames as (offset, size)."""
    logs = [
        os.path.join(folder, name) for folder, _, names in os.walk(store) for name in names if name.endswith(".log")
    ]
    path = max(logs)
    with open(path, "rb") as file:
        data = file.read()
    frames, offset = [], 64
    while offset + 24 <= len(data):
        length, _, first = struct.unpack_from("<IIQ", data, offset)
        if first == 0:
            break
        size = (24 + length + 7) & ~7
        if offset + size > len(data):
            break
        frames.append((offset, size))
        offset += size
    return path, data, frames


def overwrite(path, offset, data):
    with open(path, "r+b") as file:
        file.seek(offset)
        file.write(data)


def flip(generator, path, data, start, end):
    place = generator.randrange(start, end)
    bit = 1 << generator.randrange(8)
    overwrite(path, place, bytes([data[place] ^ bit]))
    return f"bit {bit} of byte {place}"


def torn_frame(generator, path, data, frames):
    """The beginning of a frame that was under way."""
    offset = sum(frames[-1])
    old = data[frames[-1][0] : offset]
    if generator.random() < 0.5:
        piece = bytearray(old[: generator.randrange(1, len(old))])
        piece[4:8] = generator.randbytes(len(piece[4:8]))
    else:
        piece = generator.randbytes(generator.randrange(1, 5000))
    overwrite(path, offset, bytes(piece))
    return f"{len(piece)} bytes at {offset}", "all"


def garbage_behind_the_file(generator, path, data, frames):
    piece = generator.randbytes(generator.randrange(1, 5000))
    overwrite(path, len(data), piece)
    return f"{len(piece)} bytes at {len(data)}", "all"


def zeros_cut_off(generator, path, data, frames):
    end = sum(frames[-1])
    cut = generator.randrange(end, len(data))
    os.truncate(path, cut)
    return f"cut at {cut} of {len(data)}", "all"


def cut_in_last_frame(generator, path, data, frames):
    cut = frames[-1][0] + generator.randrange(1, frames[-1][1])
    os.truncate(path, cut)
    return f"cut at {cut}", "missing"


def cut_anywhere(generator, path, data, frames):
    cut = generator.randrange(0, sum(frames[-1]))
    os.truncate(path, cut)
    return f"cut at {cut}", "any"


def last_frame_flipped(generator, path, data, frames):
    return flip(generator, path, data, frames[-1][0], sum(frames[-1])), "missing"


def middle_flipped(generator, path, data, frames):
    offset, size = generator.choice(frames[:-1])
    return flip(generator, path, data, offset, offset + size), "refused"


def head_flipped(generator, path, data, frames):
    return flip(generator, path, data, 0, 64), "refused"


KINDS = [
    torn_frame,
    last_frame_flipped,
    middle_flipped,
    cut_in_last_frame,
    zeros_cut_off,
    cut_anywhere,
    head_flipped,
    garbage_behind_the_file,
]
