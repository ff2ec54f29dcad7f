"""Records what the pods of the test's cluster send to each other."""

import contextlib
import socket
import threading

ALL_PROTOCOLS = socket.htons(socket.ETH_P_ALL)
SERVER_PORT = (8200).to_bytes(2)


class Capture:
    """For a `with` statement in the cluster's network. It leaves out loopback, where the API server talks to etcd."""

    def __init__(self):
        self.packets, self.stop = [], threading.Event()
        self.socket = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, ALL_PROTOCOLS)
        self.socket.settimeout(0.1)
        self.thread = threading.Thread(target=self.record)

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.stop.set()
        self.thread.join()
        self.socket.close()

    def record(self):
        while not self.stop.is_set():
            with contextlib.suppress(TimeoutError):
                packet, (interface, *_) = self.socket.recvfrom(1 << 17)
                if interface != "lo":
                    self.packets.append(packet)

    def shows(self, text):
        return any(text.encode() in packet for packet in self.packets)

    def has_response_to(self, address):
        """Whether a server has sent something to this IPv4 address."""
        return any(packet[16:22] == socket.inet_aton(address) + SERVER_PORT for packet in self.packets)
