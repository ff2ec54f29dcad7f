import pytest

from .openssh import KEYS, USER, Key, run


@pytest.fixture(scope="session")
def keys(tmp_path_factory):
    """One of each kind, by name."""
    folder = tmp_path_factory.mktemp("keys")
    return {name: Key(folder / name, *options) for name, options in KEYS.items()}


@pytest.fixture
def api(api):
    """With the mount `ssh` and its roles `all` and `otp`, but no authority."""
    api.write("sys/mounts/ssh", type="ssh")
    api.write(
        "ssh/roles/all",
        key_type="ca",
        allow_user_certificates=True,
        allowed_users="*",
        allowed_extensions="*",
        ttl="1h",
        allow_user_key_ids=True,
    )
    api.write("ssh/roles/otp", key_type="otp", default_user=USER, cidr_list="127.0.0.0/8,::1/128", port=2222)
    return api


@pytest.fixture
def coffer_ssh(server, tmp_path):
    """Runs `coffer ssh`, with `tmp_path` for its temporary files."""
    variables = {"VAULT_ADDR": server.url, "VAULT_TOKEN": server.root, "TMPDIR": str(tmp_path)}
    return lambda *arguments, **more: run(server.binary, "ssh", *arguments, **variables, **more)
