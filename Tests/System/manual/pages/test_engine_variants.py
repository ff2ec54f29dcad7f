"""What the guides to secrets engines only mention. The commands continue a guide, with the rights that it grants."""

import contextlib

import pytest

from harness.console import Shell, commands, squeezed

from .secrets_engines import SETTINGS
from .test_pages import check, run_page

pytestmark = pytest.mark.independent

DATABASES = r"""
$ openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 365 -subj "/CN=shop users" \
>   -keyout ca.key -out ca.pem 2> openssl.log
$ jq -n --rawfile ca ca.pem --rawfile key ca.key '{key_type: "ec", ca_cert: $ca, ca_private_key: $key}' > shop-tls.json
$ coffer write postgres/config/shopdb allowed_roles=shop,report,batch,shop-tls
$ coffer write postgres/roles/shop-tls db_name=shopdb default_ttl=1h credential_type=client_certificate \
>   creation_statements="CREATE ROLE \"{{name}}\" LOGIN IN ROLE shop_reader;" credential_config=@shop-tls.json
$ coffer read postgres/creds/shop-tls

$ coffer write postgres/config/shopdb username_template='{{.RoleName | truncate 20}}-{{random 12}}-{{unix_time}}'
$ coffer read -field=username postgres/creds/shop
shop-…-…

$ coffer write mysql/config/shopdb allowed_roles=shop,report
$ coffer write mysql/roles/report db_name=shopdb default_ttl=1h \
>   creation_statements="CREATE USER '{{name}}'@'127.0.0.1' IDENTIFIED BY '{{password}}'" \
>   revocation_statements="DROP USER '{{name}}'@'127.0.0.1'"
$ coffer read mysql/creds/report
$ coffer lease revoke -prefix -sync mysql/creds/report

$ mariadb -e "CREATE USER batch@'%'"
$ coffer write mysql/config/shopdb allowed_roles=shop,report,batch
$ coffer write mysql/static-roles/batch db_name=shopdb username=batch rotation_period=24h
$ coffer read mysql/static-creds/batch

$ coffer write redis/config/cache allowed_roles=shop,worker
$ redis-cli ACL SETUSER worker on '>first-password' '~jobs:*' +@all
OK
$ coffer write redis/static-roles/worker db_name=cache username=worker rotation_period=24h
$ coffer read redis/static-creds/worker

$ coffer write mongodb/config/shopdb allowed_roles=shop,orders,batch
$ coffer write mongodb/roles/orders db_name=shopdb default_ttl=1h \
>   creation_statements='{"db": "shop", "roles": [{"role": "readWrite"}]}'
$ coffer read mongodb/creds/orders

$ mongosh admin --eval 'db.createUser({user: "batch", pwd: "first-password", roles: []})'
$ coffer write mongodb/static-roles/batch db_name=shopdb username=batch rotation_period=24h
$ coffer read mongodb/static-creds/batch
"""

SSH = r"""
$ coffer secrets enable -path=imported ssh
$ ssh-keygen -q -t ed25519 -N '' -f ca
$ coffer write imported/config/ca private_key=@ca public_key=@ca.pub

$ rm ~/.ssh/id_ed25519-cert.pub     # so that the page's certificate cannot log in
$ coffer ssh -mode=ca -role=admin -public-key-path=~/.ssh/id_ed25519.pub -private-key-path=~/.ssh/id_ed25519 \
>   admin@web1.example.com

$ coffer ssh -mode=ca -role=admin -public-key-path=~/.ssh/id_ed25519.pub -private-key-path=~/.ssh/id_ed25519 \
>   -host-key-mount-point=hosts -host-key-hostnames='*.example.com' admin@web1.example.com

$ OTP=$(coffer write -field=key ssh/creds/otp ip=192.0.2.7)
$ coffer write -field=username ssh/verify otp=$OTP
ubuntu
"""

TRANSIT = r"""
$ coffer write -f -field=csr transit/keys/web/csr > web.csr

$ coffer secrets enable -path=seals -options=extended_key_types=true transit
$ coffer secrets tune -options=extended_key_types=true transit
$ coffer write seals/keys/firmware type=ml-dsa parameter_set=65
$ coffer write -field=signature seals/sign/firmware input="$(base64 -w0 < artifact)"
$ coffer write seals/keys/archive type=ml-kem parameter_set=768
$ coffer write -field=ciphertext seals/encrypt/archive plaintext="$(base64 -w0 < artifact)"
$ coffer write seals/keys/meters type=aes128-cmac
$ coffer write -field=cmac seals/cmac/meters input="$(base64 -w0 < artifact)"
"""

VARIANTS = {"databases": DATABASES, "ssh": SSH, "transit": TRANSIT}


@pytest.mark.parametrize("name", VARIANTS)
def test_variants_work_after_the_guide(name, binary):
    with SETTINGS[name](binary) as setting:
        setting.prepare()
        with contextlib.closing(Shell(setting.home, setting.environment)) as shell:
            run_page(name, setting, shell)
            for command, wanted in commands(VARIANTS[name]):
                check(setting.placed(command), squeezed(wanted), setting, shell)
