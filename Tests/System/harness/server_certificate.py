"""A certificate for servers, from an authority of its own."""

import os
import ssl
import subprocess


class ServerCertificate:
    """`authority`, `certificate` and `key` are files in the folder. `context` is for clients."""

    def __init__(self, folder, addresses, hosts=(), extensions=(), days=2):
        self.authority, self.certificate, self.key = (
            os.path.join(folder, name) for name in ("ca.crt", "server.crt", "server.key")
        )

        def create(name, *extensions, signer=()):
            subprocess.run(
                [
                    "openssl",
                    "req",
                    "-x509",
                    "-newkey",
                    "ec",
                    "-pkeyopt",
                    "ec_paramgen_curve:P-256",
                    "-nodes",
                    "-days",
                    str(days),
                    "-subj",
                    f"/CN={name}",
                    "-keyout",
                    f"{name}.key",
                    "-out",
                    f"{name}.crt",
                    *signer,
                    *(word for extension in extensions for word in ("-addext", extension)),
                ],
                cwd=folder,
                check=True,
                capture_output=True,
            )

        create("ca", "keyUsage=critical,keyCertSign")
        names = ",".join([*(f"IP:{address}" for address in addresses), *(f"DNS:{host}" for host in hosts)])
        create(
            "server",
            "basicConstraints=CA:FALSE",
            f"subjectAltName={names}",
            *extensions,
            signer=("-CA", "ca.crt", "-CAkey", "ca.key"),
        )
        self.context = ssl.create_default_context(cafile=self.authority)

    @property
    def settings(self):
        """For the stanza of a listener."""
        return f'tls_cert_file = "{self.certificate}"\n  tls_key_file = "{self.key}"'
