"""A load balancer whose open connections can hang while new ones work."""

import contextlib
import socket
import threading


class Relay:
    """Passes TCP connections on to a port. After `hang`, those that are open take all bytes and pass none on."""

    def __init__(self, target):
        self.target, self.accepted, self.hung = target, 0, 0
        # The numbers of the hung connections on which more was sent than TLS's notice of the end.
        self.tried = set()
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        self.sockets = [self.listener]
        threading.Thread(target=self._accept, daemon=True).start()

    def hang(self):
        assert self.accepted > self.hung, "there is no connection that could hang"
        self.hung = self.accepted

    def __enter__(self):
        return self

    def __exit__(self, *error):
        for end in self.sockets:
            with contextlib.suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)
            end.close()

    def _accept(self):
        with contextlib.suppress(OSError):
            while True:
                self._connect(self.listener.accept()[0])

    def _connect(self, near):
        try:
            far = socket.create_connection(("127.0.0.1", self.target))
        except OSError:
            near.close()
            return
        self.sockets += [near, far]
        self.accepted += 1
        for source, target in (near, far), (far, near):
            source.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            threading.Thread(target=self._copy, args=(source, target, self.accepted), daemon=True).start()

    def _copy(self, source, target, number):
        with contextlib.suppress(OSError):
            while data := source.recv(1 << 16):
                if number > self.hung:
                    target.sendall(data)
                elif len(data) > 64:
                    self.tried.add(number)
        if number > self.hung:
            with contextlib.suppress(OSError):
                target.shutdown(socket.SHUT_WR)
