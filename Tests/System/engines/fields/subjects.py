"""All subjects."""

from .auth_methods import AUTH_METHODS
from .core import CORE
from .secrets_engines import ENGINES

SUBJECTS = AUTH_METHODS + ENGINES + CORE

# Vault's other routes with a write and a read. The recorder fails for a route that is neither a subject nor here.
LEFT_OUT = {
    "*/acme/* *oidc/callback */authorize auth/token/lookup* aws/creds/* aws/sts/* totp/code/*": "actions",
    "sys/generate-* sys/init sys/internal/specs/* sys/loggers* sys/rekey* sys/wrapping/*": "actions",
    "auth/cert/crls/* cubbyhole/* kv/* secret/data/*": "data, which transcripts cover",
    "auth/approle/role/{}/* sys/mounts/auth/*": "other ways to a subject",
    "identity/alias/* identity/persona/* identity/entity/id/* identity/group/id/*": "other ways to a subject",
    "pki/config/keys": "its only field is returned as an ID that differs from run to run",
    "aws/static-roles/*": "needs IAM; engines/accounts/test_aws.py covers it",
    "identity/mfa/method/duo* identity/mfa/method/okta* identity/mfa/method/pingid*": "Coffer does not have them",
    "sys/internal/counters/* sys/plugins/* sys/raw*": "Coffer does not have them",
}
