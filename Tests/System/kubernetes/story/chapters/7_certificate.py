"""Billing's server gets its certificate from the company's own authority."""

import os
import subprocess
import tempfile

from client import Client
from story import until

CERTIFICATE = """
apiVersion: secrets.hashicorp.com/v1beta1
kind: VaultPKISecret
metadata: {name: tls}
spec:
  mount: certificates
  role: billing
  commonName: billing.example.com
  vaultAuthRef: billing-certificates
  destination: {name: tls, create: true, type: kubernetes.io/tls}
"""
POD = """
apiVersion: v1
kind: Pod
metadata: {name: server}
spec:
  serviceAccountName: billing
  containers:
    - {name: server, image: localhost/pause:1, volumeMounts: [{name: tls, mountPath: /tls}]}
  volumes:
    - {name: tls, secret: {secretName: tls}}
"""


def openssl(folder, *arguments):
    """What the command says, and whether it succeeded."""
    done = subprocess.run(["openssl", *arguments], cwd=folder, capture_output=True, text=True)
    return done.returncode == 0, done.stdout + done.stderr


def tell(story, team):
    administrator = team.administrator
    with story.step("the administrator creates a root, and an authority below it that issues certificates"):
        team.apply("certificates.hcl")
        root = administrator.write(
            "root-ca/root/generate/internal", common_name="Root", key_type="ec", ttl="87600h")["certificate"]
        request = administrator.write(
            "certificates/intermediate/generate/internal", common_name="Issuing", key_type="ec")
        signed = administrator.write("root-ca/root/sign-intermediate", csr=request["csr"], ttl="43800h")
        administrator.write("certificates/intermediate/set-signed", certificate="\n".join(signed["ca_chain"]))

    with tempfile.TemporaryDirectory() as folder:
        def put(name, text):
            with open(os.path.join(folder, name), "w") as file:
                file.write(text + "\n")

        def sign(name):
            made, said = openssl(
                folder, "req", "-new", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                "-keyout", "key", "-out", "csr", "-subj", "/CN=" + name)
            assert made, said
            with open(os.path.join(folder, "csr")) as file:
                return server.answer("POST", "certificates/sign/billing", {"csr": file.read()})

        token = administrator.request("POST", "auth/token/create", {"policies": ["billing-certificates"]})
        server = Client(team.coffer, token["auth"]["client_token"])
        with story.step("the server gets a certificate for its own name, and no other"):
            answer = sign("billing.example.com")
            assert answer.status == 200, answer
            assert sign("shop.example.com").status == 400
        with story.step("clients that trust the root accept it"):
            data = answer.json["data"]
            put("root", root)
            put("chain", "\n".join(data["ca_chain"]))
            put("certificate", data["certificate"])
            check = [
                "verify", "-x509_strict", "-purpose", "sslserver", "-CAfile", "root", "-untrusted", "chain",
                "-verify_hostname"]
            accepted, said = openssl(folder, *check, "billing.example.com", "certificate")
            assert accepted, said
            assert not openssl(folder, *check, "shop.example.com", "certificate")[0]
        with story.step("after the administrator has revoked it, they refuse it"):
            administrator.write("certificates/revoke", serial_number=data["serial_number"])
            put("list", administrator.read("certificates/issuer/default/crl")["crl"])
            accepted, said = openssl(
                folder, *check, "billing.example.com", "-crl_check", "-CRLfile", "list", "certificate")
            assert not accepted and "revoked" in said, said

        pods = team.pods
        with story.step("in Kubernetes, the operator brings a certificate and its key to a pod"):
            operator = team.start_operator()
            operator.declare("billing-certificates", CERTIFICATE)
            until(lambda: operator.secret("tls"), "the certificate arrives")
            pods.start("billing", "server", POD)
            for name in ("tls.crt", "tls.key"):
                put(name, pods.read("billing", "server", "/tls/" + name))
        with story.step("clients that trust the root accept that one, too"):
            put("chain", pods.read("billing", "server", "/tls/tls.crt"))
            accepted, said = openssl(folder, *check, "billing.example.com", "tls.crt")
            assert accepted, said
            public_key = openssl(folder, "pkey", "-in", "tls.key", "-pubout")
            assert public_key == openssl(folder, "x509", "-in", "tls.crt", "-noout", "-pubkey"), public_key
