"""seals_fill VAULT: writes `awskms.snap`, `gcpckms.snap`, `azurekeyvault.snap` and `seals.json` anew, with the program of
HashiCorp. It needs root.

The mocks in `key_services.py` unseal the Vaults. A machine of Azure logs in to the last one.
"""

import concurrent.futures
import json
import os
import sys
import tempfile

import grpc

from harness.network import private_network

from .key_services import GOOGLE_KEY, GOOGLE_KMS_ADDRESS, TENANT, KeyServices, decrypt, encrypt
from .recorded import HERE
from .server import Vault, seal_stanza
from .vault_formats import fields, message

LONG = "175200h"


class GoogleKMS(grpc.GenericRpcHandler):
    def service(self, call):
        version = GOOGLE_KEY + "/cryptoKeyVersions/1"
        answer = {
            "GetCryptoKey": lambda request: {1: request[1], 2: message({1: version})},
            "TestIamPermissions": lambda request: {1: request[2]},
            "Encrypt": lambda request: {1: version, 2: encrypt(request[1].decode(), request[2])},
            "Decrypt": lambda request: {1: decrypt(request[1].decode(), request[2])},
        }[call.method.split("/")[-1]]
        return grpc.unary_unary_rpc_method_handler(lambda request, _: message(answer(fields(request))))


def serve_google(services):
    server = grpc.server(concurrent.futures.ThreadPoolExecutor(), [GoogleKMS()])
    with open(services.signer.key, "rb") as key, open(services.certificate, "rb") as certificate:
        server.add_secure_port(
            GOOGLE_KMS_ADDRESS + ":443", grpc.ssl_server_credentials([(key.read(), certificate.read())])
        )
    server.start()
    return server


def azure_logins(write, services):
    write("sys/auth/azure", {"type": "azure", "config": {"max_lease_ttl": LONG}})
    write(
        "auth/azure/config",
        {"tenant_id": TENANT, "resource": "https://vault.example.com", "client_id": "vault", "client_secret": "secret"},
    )
    logins = {}
    for role, bound in {
        "web": {"bound_service_principal_ids": ["machine"]},
        "staff": {"bound_group_ids": ["staff"]},
    }.items():
        write("auth/azure/role/" + role, {**bound, "token_policies": [role], "token_ttl": LONG})
        logins[role] = write("auth/azure/login", services.azure_login(role, "machine"))["auth"]
    return logins


def fill(vault, folder, kind, services):
    data = os.path.join(folder, kind)
    os.mkdir(data)
    with Vault(
        vault, folder, data, 8200, seal_stanza(kind, services.stanzas[kind]), name=kind, prefix=services.prefix
    ) as server:
        started = server.require("PUT", "sys/init", {"recovery_shares": 3, "recovery_threshold": 2})
        facts = {"root_token": started["root_token"], "recovery_keys": started["recovery_keys_base64"]}
        server.wait({200})

        def write(path, body):
            return server.require("POST", path, body, facts["root_token"])

        write("sys/mounts/kv", {"type": "kv"})
        write("kv/app", {"password": "one"})
        if kind == "azurekeyvault":
            facts["logins"] = azure_logins(write, services)
        server.save_snapshot(os.path.join(HERE, kind + ".snap"), facts["root_token"])
    return facts


def main():
    with private_network(), tempfile.TemporaryDirectory() as folder:
        services = KeyServices(folder, azure_version="01" * 16, addresses=["127.0.0.1"])
        google = serve_google(services)
        facts = {kind: fill(os.path.abspath(sys.argv[1]), folder, kind, services) for kind in services.stanzas}
        google.stop(0)
    with open(os.path.join(HERE, "seals.json"), "w") as file:
        print(json.dumps(facts, indent=1, sort_keys=True), file=file)


if __name__ == "__main__":
    main()
