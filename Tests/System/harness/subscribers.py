"""Clients that subscribe to events."""

import base64
import hashlib
import os
import struct

from harness.program import Connection, Silence


class WebSocket(Connection):
    """A client of RFC 6455 that reads messages."""

    def subscribe(self, path):
        key = base64.b64encode(os.urandom(16)).decode()
        self.open()
        self.socket.sendall(
            (
                f"GET /v1/sys/events/subscribe/{path} HTTP/1.1\r\nHost: {self.host}\r\nX-Vault-Token: {self.token}\r\nUpgrade: websocket\r\n"
                f"Connection: Upgrade\r\nSec-WebSocket-Key: {key}\r\nSec-WebSocket-Version: 13\r\n\r\n"
            ).encode()
        )
        while b"\r\n\r\n" not in self.buffer:
            self.fill()
        head, self.buffer = self.buffer.split(b"\r\n\r\n", 1)
        accepted = base64.b64encode(hashlib.sha1(key.encode() + b"258EAFA5-E914-47DA-95CA-C5AB0DC85B11").digest())
        if not head.startswith(b"HTTP/1.1 101 ") or accepted not in head:
            raise Silence(head.decode("latin-1"))
        return self

    def take(self, count):
        while len(self.buffer) < count:
            self.fill()
        taken, self.buffer = self.buffer[:count], self.buffer[count:]
        return taken

    def frame(self):
        """(kind, payload) of the next frame."""
        first, length = self.take(2)
        if length == 126:
            (length,) = struct.unpack(">H", self.take(2))
        elif length == 127:
            (length,) = struct.unpack(">Q", self.take(8))
        return first & 15, self.take(length)

    def send(self, kind, payload=b""):
        mask = os.urandom(4)
        self.socket.sendall(
            bytes([0x80 | kind, 0x80 | len(payload)])
            + mask
            + bytes(byte ^ mask[at % 4] for at, byte in enumerate(payload))
        )


class Lines(Connection):
    """A client that reads a line for each event."""

    def subscribe(self, path, namespace=""):
        self.open()
        self.socket.sendall(
            f"GET /v1/{namespace}sys/events/subscribe/{path} HTTP/1.0\r\nHost: {self.host}\r\nX-Vault-Token: {self.token}\r\n\r\n".encode()
        )
        while b"\r\n\r\n" not in self.buffer:
            self.fill()
        head, self.buffer = self.buffer.split(b"\r\n\r\n", 1)
        if b" 200 " not in head.split(b"\r\n")[0]:
            raise Silence(head.decode("latin-1"))
        if self.line():
            raise Silence("the first line is not empty")
        return self

    def line(self):
        while b"\n" not in self.buffer:
            self.fill()
        line, self.buffer = self.buffer.split(b"\n", 1)
        return line
