"""The real nginx and the real Traefik, on a port of the loopback address."""

import contextlib
import socket

from harness.programs import find
from harness.server_process import launch
from harness.waiting import eventually

NGINX = """
daemon off;
master_process off;
pid nginx.pid;
events {}
http {
  access_log off;
  client_body_temp_path body;
  proxy_temp_path proxy;
  fastcgi_temp_path fastcgi;
  scgi_temp_path scgi;
  uwsgi_temp_path uwsgi;
  include site.conf;
}
"""
TRAEFIK = """
global: {checkNewVersion: false, sendAnonymousUsage: false}
entryPoints: {websecure: {address: "127.0.0.1:PORT"}}
providers: {file: {filename: site.yaml}}
"""


def nginx(folder, port, site):
    """`site` is the content of a file in `conf.d`, which listens on the port."""
    (folder / "nginx.conf").write_text(NGINX)
    (folder / "site.conf").write_text(site)
    return running([find("nginx"), "-e", "stderr", "-p", folder, "-c", folder / "nginx.conf"], folder, port)


def traefik(folder, port, site):
    """`site` is the content of a file for the file provider."""
    (folder / "traefik.yaml").write_text(TRAEFIK.replace("PORT", str(port)))
    (folder / "site.yaml").write_text(site)
    return running([find("traefik"), "--configFile=traefik.yaml"], folder, port)


@contextlib.contextmanager
def running(command, folder, port):
    log = folder / "proxy.log"
    process = launch(command, log, is_coffer=False, cwd=folder, env={"HOME": str(folder)})

    def listens():
        assert process.poll() is None, log.read_text()
        with socket.create_connection(("127.0.0.1", port)):
            return True

    try:
        eventually(listens, "the proxy listens", tolerate=OSError)
        yield
    finally:
        process.kill()
        process.wait()
        print(log.read_text()[-3000:])  # pytest shows this if a test fails.
