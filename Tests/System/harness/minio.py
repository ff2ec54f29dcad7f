"""A real server for S3. Only long tests have it."""

import contextlib
import socket
import subprocess
from collections.abc import Iterator
from pathlib import Path

from harness.programs import find
from harness.waiting import eventually

KEY_ID, SECRET_KEY = "backup", "backup-secret"


@contextlib.contextmanager
def running_minio(host: str, folder: Path, port: int = 9000) -> Iterator[str]:
    """Yields its address. It has the bucket `backups`, and by default a fixed port, for the network of a cluster."""
    (folder / "data/backups").mkdir(parents=True, exist_ok=True)
    variables = {"MINIO_ROOT_USER": KEY_ID, "MINIO_ROOT_PASSWORD": SECRET_KEY, "HOME": str(folder)}
    variables |= {"MINIO_UPDATE": "off", "MINIO_BROWSER": "off"}
    command = [find("minio"), "server", "--quiet", f"--address={host}:{port}", folder / "data"]
    with subprocess.Popen(command, env=variables) as process:
        try:
            eventually(lambda: socket.create_connection((host, port)), "MinIO listens", tolerate=OSError).close()
            yield f"http://{host}:{port}"
        finally:
            process.kill()
