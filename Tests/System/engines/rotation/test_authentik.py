"""The shipped example, with a mock that refuses what Authentik refuses."""

import ssl

from harness.authentik import Authentik
from harness.server_certificate import ServerCertificate


def test_the_secret_of_an_application_that_is_limited_to_a_group_is_rotated(owner, tmp_path_factory):
    folder = tmp_path_factory.mktemp("authentik")
    certificate, context = ServerCertificate(folder, ["127.0.0.1"]), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate.certificate, certificate.key)
    with Authentik(folder, tls=context) as authentik:
        changes = {"PROVIDER": "1", "CLIENT-ID": authentik.CLIENT_ID}
        owner.declare("authentik", authentik.server.server_port, certificate.authority, changes)
        owner.write("secret/data/rotators/authentik", data={"token": authentik.API_TOKEN})
        owner.write("secret/data/shop/authentik", data={"client_secret": authentik.secret})
        owner.run("config rotate authentik")
        assert owner.value("shop/authentik")["client_secret"] == authentik.secret != "first-secret"
        assert owner.problems() == []
