"""Which system tests belong to `make test`, and which to `make test-extended`."""

# Expressions over pytest's markers.
BOTH: str = "not long and not bench"
CORE: str = f"{BOTH} and (smoke or not extended)"
EXTENDED: str = f"{BOTH} and extended and not smoke"

# The tests at these paths of Tests/System get the marker `extended`. Transcripts count as files in `transcripts`.
EXTENDED_PATHS: tuple[str, ...] = (
    "browser/",
    "data/imports/",
    "data/migrate/",
    "engines/accounts/test_crashes.py",
    "engines/acme/",
    "engines/database/test_crashes.py",
    "engines/database/test_mysql_balancer.py",
    "engines/database/test_postgresql_crashes.py",
    "engines/database/test_valkey.py",
    "engines/pki/test_chains.py",
    "engines/revocation/",
    "engines/ssh/",
    "kubernetes/",
    "manual/",
    "plugins/",
    "release/",
    "security/weaknesses/test_denial_of_service.py",
    "server/agents/",
    "server/alerts/",
    "server/problems/test_unasked.py",
    "server/waiting/",
    "transcripts/eso/",
    "transcripts/injector/",
    "transcripts/kubernetes-secrets/",
    "transcripts/ldap-secrets/",
    "transcripts/ldap/",
    "transcripts/mongodb/",
    "transcripts/mysql/",
    "transcripts/own/database/mysql-users.wire",
    "transcripts/rabbitmq/",
    "transcripts/vso/",
)


def is_extended(path: str) -> bool:
    return path.startswith(EXTENDED_PATHS)
