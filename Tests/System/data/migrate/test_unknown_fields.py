"""What a later Vault stores is reported, although no converter has heard of it."""

import json

from .recorded import KEYS, SNAPSHOT
from .server import migrate
from .vault_formats import Barrier, message, read_snapshot, write_snapshot

SECRET = "the value is never shown"


def test_each_kind_of_record_reports_a_field_with_a_value(binary, folder):
    entries = read_snapshot(SNAPSHOT)
    barrier = Barrier(entries, KEYS)
    mounts = {mount["type"]: mount for mount in barrier.mounts().values()}
    folders = {
        kind: f"{'auth' if mount['table'] == 'auth' else 'logical'}/{mount['uuid']}/" for kind, mount in mounts.items()
    }
    prefixes = [
        "sys/policy/",
        "sys/token/id/",
        "sys/token/roles/",
        "sys/quotas/rate-limit/",
        folders["userpass"] + "user/",
        folders["approle"] + "secret_id/",
        folders["jwt"] + "role/",
        folders["pki"] + "config/issuer/",
        folders["transit"] + "policy/",
        folders["database"] + "config/",
        folders["identity"] + "oidc_provider/client/",
    ]
    for number, prefix in enumerate(prefixes):
        path = next(path for path in entries if path.startswith(prefix))
        record = {**json.loads(barrier.value(path)), f"later_{number}_field": SECRET, "later_zero": 0}
        entries[path] = barrier.encrypt(path, json.dumps(record).encode())
    path = next(path for path in entries if "/metadata/" in path)
    entries[path] = barrier.encrypt(path, barrier.value(path) + message({77: SECRET}))
    for path in ("sys/workflows/deploy", folders["totp"] + "later/a"):
        entries[path] = barrier.encrypt(path, b"{}")
    write_snapshot(folder / "later.snap", sorted(entries.items()))

    result = migrate(binary, folder / "data", folder / "later.snap", KEYS)
    assert result.returncode == 0, result.stderr
    assert [prefix for number, prefix in enumerate(prefixes) if f"later_{number}_field" not in result.stdout] == []
    assert all(text in result.stdout for text in ("the field 77", "sys/workflows", mounts["totp"]["path"] + "later"))
    assert "later_zero" not in result.stdout and SECRET not in result.stdout
    # All else in this data is converted or harmless.
    assert result.stdout.count("does not know") == len(prefixes) + 2
