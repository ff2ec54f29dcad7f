"""The request fields in a server's OpenAPI document. To write `vault-fields.txt` again from an empty Vault:

VAULT_ADDR=... VAULT_TOKEN=... python3 documents.py > vault-fields.txt
"""

import json
import os
import re
import urllib.request

from harness.waiting import HANG_LIMIT

ENGINES = ["aws", "database", "kubernetes", "kv", "ldap", "pki", "rabbitmq", "ssh", "totp", "transit"]
AUTH_METHODS = ["approle", "aws", "azure", "cert", "gcp", "github", "jwt", "kubernetes", "ldap", "userpass"]


def request_fields(request):
    """Mounts all engines and methods, and returns the schemas of the fields by path and name."""
    for folder, names in (("mounts", ENGINES), ("auth", AUTH_METHODS)):
        for name in names:
            request("POST", f"sys/{folder}/{name}", {"type": name})
    document, paths = request("GET", "sys/internal/specs/openapi"), {}
    for path, item in document["paths"].items():
        fields = paths.setdefault(re.sub(r"\{[^}]*\}", "{}", path).strip("/"), {})
        for operation in (item[method] for method in ("get", "post", "patch", "delete") if method in item):
            fields.update({each["name"]: each for each in operation.get("parameters", []) if each["in"] == "query"})
            for content in operation.get("requestBody", {}).get("content", {}).values():
                schema = content["schema"]
                if "$ref" in schema:
                    schema = document["components"]["schemas"][schema["$ref"].rsplit("/", 1)[1]]
                fields.update(schema.get("properties", {}))
        fields.pop("list", None)
    return paths


def ask_vault(method, path, fields=None):
    address, headers = f"{os.environ['VAULT_ADDR']}/v1/{path}", {"X-Vault-Token": os.environ["VAULT_TOKEN"]}
    request = urllib.request.Request(address, fields and json.dumps(fields).encode(), headers, method=method)
    with urllib.request.urlopen(request, timeout=HANG_LIMIT) as answer:
        return json.loads(answer.read() or "null")


if __name__ == "__main__":
    print("# The request fields in the OpenAPI document of Vault 2.0.1. Written by documents.py.")
    for path, fields in sorted(request_fields(ask_vault).items()):
        if fields:
            print(path, *sorted(fields))
