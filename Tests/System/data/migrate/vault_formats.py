"""How a Vault stores its data, for tests that make data without a Vault: protobuf, snapshots and the barrier."""

import base64
import gzip
import hashlib
import io
import json
import os
import tarfile
import tempfile

from cryptography.hazmat.primitives.ciphers.aead import AESGCM

WRAPPED_ROOT_KEY = "core/hsm/barrier-unseal-keys"


def varint(number):
    result = bytearray()
    while number > 127:
        result.append(number & 127 | 128)
        number >>= 7
    return bytes(result) + bytes([number])


def read_varint(stream):
    number = shift = 0
    while True:
        byte = stream.read(1)[0]
        number |= (byte & 127) << shift
        shift += 7
        if byte < 128:
            return number


def message(fields):
    """A protobuf message. The values are numbers, texts or bytes, by the number of their field."""
    result = b""
    for number, value in fields.items():
        if isinstance(value, int):
            result += varint(number << 3) + varint(value)
        else:
            value = value.encode() if isinstance(value, str) else value
            result += varint(number << 3 | 2) + varint(len(value)) + value
    return result


def fields(data):
    """The last value of each field of a protobuf message."""
    stream, result = io.BytesIO(data), {}
    while stream.tell() < len(data):
        tag, value = read_varint(stream), read_varint(stream)
        result[tag >> 3] = stream.read(value) if tag & 7 == 2 else value
    return result


def read_snapshot(path):
    """The entries by their paths."""
    with tarfile.open(path) as archive:
        state = archive.extractfile("state.bin").read()
    stream, entries = io.BytesIO(state), {}
    while stream.tell() < len(state):
        entry = fields(stream.read(read_varint(stream)))
        entries[entry[1].decode()] = entry.get(2, b"")
    return entries


def write_snapshot(path, entries, sealed_sums=None):
    """`entries` yields paths with their values. `sealed_sums` gets the list of checksums, and returns its sealed copy."""
    with (
        tempfile.TemporaryFile(dir=os.path.dirname(path)) as state,
        tarfile.open(path, "w:gz", compresslevel=1) as archive,
    ):
        digest = hashlib.sha256()
        for name, value in entries:
            entry = message({1: name, 2: value})
            entry = varint(len(entry)) + entry
            digest.update(entry)
            state.write(entry)
        sums = f"{digest.hexdigest()}  state.bin\n".encode()
        files = {"state.bin": state, "SHA256SUMS": io.BytesIO(sums)}
        if sealed_sums:
            files["SHA256SUMS.sealed"] = io.BytesIO(sealed_sums(sums))
        for name, content in files.items():
            head = tarfile.TarInfo(name)
            head.size = content.seek(0, os.SEEK_END)
            content.seek(0)
            archive.addfile(head, content)


def write_file_storage(folder, entries):
    """As `storage "file"` keeps them: the path `a/b` is the file `a/_b`. A slash at the end of a path is lost."""
    for path, value in entries:
        parent, name = os.path.split(os.path.join(folder, path.rstrip("/")))
        os.makedirs(parent, exist_ok=True)
        with open(os.path.join(parent, "_" + name), "w") as file:
            print(json.dumps({"Value": base64.b64encode(value).decode()}, separators=(",", ":")), file=file)


def multiply(a, b):
    """In the field of Shamir's shares."""
    product = 0
    for bit in range(8):
        product ^= a * (b >> bit & 1)
        a = a << 1 ^ (0x11B if a & 128 else 0)
    return product


def combine(keys):
    """The key that two unseal keys result in."""
    (*first, x1), (*second, x2) = (base64.b64decode(key) for key in keys)
    inverse = next(n for n in range(256) if multiply(n, x1 ^ x2) == 1)
    return bytes(multiply(multiply(a, x2) ^ multiply(b, x1), inverse) for a, b in zip(first, second))


class Barrier:
    """Opens and encrypts the entries of a Vault that two unseal keys unseal."""

    def __init__(self, entries, keys):
        self.entries = entries
        wrapped = fields(entries[WRAPPED_ROOT_KEY])[1]
        # What a seal wraps: a JSON list with the root key.
        self.root_keys = AESGCM(combine(keys)).decrypt(wrapped[:12], wrapped[12:], None)
        record = entries["core/keyring"]
        keyring = AESGCM(base64.b64decode(json.loads(self.root_keys)[0])).decrypt(
            record[5:17], record[17:], b"core/keyring"
        )
        self.terms = {
            key["Term"].to_bytes(4, "big"): AESGCM(base64.b64decode(key["Value"]))
            for key in json.loads(keyring)["Keys"]
        }
        self.active = max(self.terms)

    def value(self, path):
        record = self.entries[path]
        return self.terms[record[:4]].decrypt(record[5:17], record[17:], path.encode())

    def mounts(self):
        """Secrets engines by their paths, and auth methods with `auth/` before them."""
        tables = {
            prefix: json.loads(gzip.decompress(self.value(path)[1:]))
            for prefix, path in (("", "core/mounts"), ("auth/", "core/auth"))
        }
        return {prefix + mount["path"]: mount for prefix, table in tables.items() for mount in table["entries"]}

    def encrypt(self, path, value):
        nonce = os.urandom(12)
        return self.active + b"\2" + nonce + self.terms[self.active].encrypt(nonce, value, path.encode())
