"""A name server that is slow, and many clients that connect at once."""

import contextlib
import select
import signal
import socket
import ssl
from pathlib import Path

from harness.client import Client
from harness.kms import KMS
from harness.programs import compile_library
from harness.server_certificate import ServerCertificate


def test_a_slow_name_server_only_delays_unsealing(servers):
    with contextlib.closing(KMS()) as kms:
        server = servers.start(seal=kms.stanza)
        server.stop()
        server.seal = kms.stanza.replace("127.0.0.1", "slow.test")
        server.configure()
        library = compile_library(Path(__file__).with_name("slow_lookup.c"), Path(server.folder, "slow_lookup.so"))
        server.environment |= {"LD_PRELOAD": str(library), "NO_PROXY": "*", "no_proxy": "*"}
        server.start()
        assert Client(server, server.root).write("sys/verify-seal")["seals"][0]["usable"]


def test_the_newest_connection_does_not_wait_for_all_handshakes(servers, tmp_path):
    certificate = ServerCertificate(tmp_path, ["127.0.0.1"])
    server = servers.start(tls=certificate)
    hello = ssl.MemoryBIO()
    with contextlib.suppress(ssl.SSLWantReadError):
        certificate.context.wrap_bio(ssl.MemoryBIO(), hello, server_hostname="127.0.0.1").do_handshake()
    hello = hello.read()
    with contextlib.ExitStack() as stack, select.epoll() as answers:
        server.process.send_signal(signal.SIGSTOP)
        for _ in range(501):
            probe = stack.enter_context(socket.create_connection(("127.0.0.1", server.port)))
            probe.sendall(hello)
            answers.register(probe, select.EPOLLIN | select.EPOLLONESHOT)
        server.process.send_signal(signal.SIGCONT)
        # epoll reports sockets in the order in which they became readable.
        order = []
        while len(order) < 501:
            events = answers.poll(60)
            assert events, f"only {len(order)} connections got an answer"
            order += [descriptor for descriptor, _ in events]
        assert order.index(probe.fileno()) < 400
