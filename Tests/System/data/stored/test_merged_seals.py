"""Two static seals to which a variable has given the same key still unseal.

The archive has the data of a server with `STANZAS` and `ENVIRONMENT`, and the secret `kv/app`.
"""

from harness.client import Client

from .archives import StoppedServer

STANZAS = "".join(
    f'seal "static" {{\n name = "{name}"\n current_key_id = "one"\n current_key = "{digits * 32}"\n}}\n'
    for name, digits in (("main", "12"), ("spare", "ab"))
)
ENVIRONMENT = {"VAULT_STATIC_SEAL_CURRENT_KEY": "12" * 32}


def test_they_work_until_a_rekey_separates_them(servers, tmp_path):
    stopped = StoppedServer("9ea345a-seals", tmp_path)
    server = stopped.start(servers, seal=STANZAS, environment=ENVIRONMENT)
    root = Client(server, server.root)

    def warnings():
        assert [each["usable"] for each in root.write("sys/verify-seal")["seals"]] == [True, True]
        return " ".join(root.request("GET", "sys/seal-status").get("warnings") or [])

    assert 'the seal "spare" opens this node with the values of environment variables' in warnings()
    nonce = root.request("POST", "sys/rekey/init", {"secret_shares": 1, "secret_threshold": 1})["nonce"]
    root.request("POST", "sys/rekey/update", {"nonce": nonce, "key": stopped.facts["recovery_key"]})
    assert warnings() == ""
    server.stop()
    server.start()
    assert root.read("kv/app") == {"password": "s3cret"}
