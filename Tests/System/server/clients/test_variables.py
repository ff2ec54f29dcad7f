"""Whole secrets as environment variables."""

import json
import subprocess

import pytest

from ..configuration.administrator import Administrator

TEXTS = ["it's", '"quoted"', "a\nb\r\n\n", "$(touch ran) `touch ran` $HOME !!", "end\\", "'\u0301; touch ran #", ""]
VALUES = {f"V{index}": text for index, text in enumerate([*TEXTS, "vault:secret/shop#V0"])}


@pytest.fixture
def user(server, tmp_path):
    user = Administrator(server, tmp_path)
    user.write("secret/data/shop", data=VALUES)
    user.save("show.py", "import json, os\nprint(json.dumps(dict(os.environ)))")
    return user


def variables(user, flags):
    return json.loads(user.run(f"exec {flags} -- python3 show.py").stdout)


def test_values_arrive_unchanged(user, binary):
    assert variables(user, "-from=secret/shop").items() >= VALUES.items()
    environment = {"VAULT_ADDR": user.server.url, "VAULT_TOKEN": user.token}
    lines = subprocess.check_output([binary, "kv", "get", "-format=env", "secret/shop"], env=environment)
    (user.folder / "lines").write_bytes(lines)
    for shell in ("dash", "bash"):
        shown = subprocess.check_output([shell, "-c", ". ./lines && python3 show.py"], cwd=user.folder)
        assert json.loads(shown).items() >= VALUES.items()
    assert not (user.folder / "ran").exists()
    user.run("migrate file -type=env -as-is secret/again lines")
    assert user.read("secret/data/again")["data"] == VALUES


def test_the_agent_logs_in_below_and_writes_exports(user):
    user.write("sys/namespaces/team")
    user.write("team/sys/auth/approle", type="approle")
    user.write("team/sys/mounts/secret", type="kv-v2")
    user.write("team/secret/data/shop", data=VALUES)
    user.write("team/sys/policies/acl/a", policy='path "secret/*" { capabilities = ["read"] }')
    role = {"token_policies": "a", "bind_secret_id": False, "token_bound_cidrs": "127.0.0.0/8"}
    user.write("team/auth/approle/role/a", **role)
    user.save("id", user.read("team/auth/approle/role/a/role-id")["role_id"])
    method = {"type": "approle", "mount_path": "team/auth/approle", "config": {"role_id_file_path": "id"}}
    template = {"destination": "lines", "contents": '{{ (secret "team/secret/data/shop").Data | toEnv }}'}
    user.save("agent.json", json.dumps({"auto_auth": {"method": [method]}, "template": [template]}))
    user.run("agent -exit-after-auth -config=agent.json", variables={"VAULT_TOKEN": ""})
    shown = subprocess.check_output(["dash", "-c", ". ./lines && python3 show.py"], cwd=user.folder)
    assert json.loads(shown).items() >= VALUES.items()


def test_later_sources_win_and_all_are_redacted(user):
    user.write("secret/data/more", data={"V0": "second", "V1": "hidden", "N": 10**20, "a-b": "named"})
    user.save("a.env", "V1=plain\nHOST=vault:8200\nA=vault:secret/more#a-b\n")
    flags = "-from=secret/shop -from=secret/more -env-file=a.env"
    wanted = {"V0": "second", "V1": "plain", "N": str(10**20), "HOST": "vault:8200", "A": "named"}
    assert variables(user, flags).items() >= wanted.items()
    assert user.run(f"exec -redact {flags} -- printenv V0 A V1").stdout == "[redacted]\n[redacted]\nplain\n"


def test_mistakes_start_nothing(user):
    for name in ("PATH", "LD_PRELOAD", "BASH_ENV", "VAULT_ADDR", "a;b", "1a"):
        user.write("secret/data/bad", data={"A": "1", name: "x"})
        user.run("exec -from=secret/bad -- touch ran", status=2, says=[name])
        assert user.run("kv get -format=env secret/bad", status=2, says=[name]).stdout == ""
    for line in ("vault:secret/shop#no", "vault:secret/no#a", "vault:secret/shop", "db://u:${UNSET}@host"):
        user.save("a.env", f"A=vault:secret/shop#V0\n\nB={line}\n")
        user.run("exec -env-file=a.env -- touch ran", status=2, says=["a.env, line 3"])
    user.run("kv delete secret/shop")
    user.run("exec -from=secret/shop -- touch ran", status=2)
    user.run("kv get -format=env secret/shop", status=2)
    assert not (user.folder / "ran").exists()


def test_two_references_make_one_lease(user, postgresql):
    user.write("sys/mounts/db", type="database")
    url = f"postgresql://root:rootpw@127.0.0.1:{postgresql.port}/postgres?sslmode=disable"
    user.write("db/config/main", plugin_name="postgresql-database-plugin", allowed_roles="*", connection_url=url)
    user.write("db/roles/a", db_name="main", creation_statements="""CREATE ROLE "{{name}}" PASSWORD '{{password}}'""")
    user.save("a.env", "U=vault:db/creds/a#username\nP=vault:db/creds/a#password\n")
    done = user.run(f"exec -env-file=a.env -- {user.server.binary} list -format=json sys/leases/lookup/db/creds/a")
    assert len(json.loads(done.stdout)) == 1
    assert "its leases are revoked: db/creds/a" in done.stderr


def test_a_url_can_contain_a_password(user):
    user.save("a.env", "P=vault:secret/shop#V3\nURL=pg://${WHO:-ada}:${P}@${PLACE}\nTYPO=secret/shop#V3\n")
    done = user.run("exec -env-file=a.env -- printenv URL", variables={"PLACE": "db"})
    assert done.stdout == f"pg://ada:{VALUES['V3']}@db\n"
    assert "a.env, line 3: TYPO is passed as text" in done.stderr
