"""The rows of the system routes, tokens and identities."""

from collections.abc import Callable
from typing import Any

from logins import approle
from samples import encoded, fields, names, rules
from secrets_engines import tree
from work import Request, Row, Site, get, keys, post


def among(site: Site, count: int, path: str, request: Request, **body: Any) -> Request:
    """Returns the request after `count` objects are written below the path."""
    site.fill(count, lambda n: post(f"{path}/{count}-{n}", **body))
    return request


def policy(site: Site, count: int) -> str:
    name = site.name()
    site.post(f"sys/policies/acl/{name}", policy=rules(count))
    return name


def policy_change(site: Site, count: int) -> Callable[[], Request]:
    return lambda: post("sys/policies/acl/changing", policy=f"# {site.name()}\n{rules(count)}")


def token(site: Site, policies: list[str], **body: Any) -> Any:
    return site.post("auth/token/create", policies=policies, **body)["auth"]


def capabilities(site: Site, count: int) -> Request:
    holder = token(site, [policy(site, count * 10)])["client_token"]
    return post("sys/capabilities", token=holder, paths=names(count, "secret/data/team-{}/db"))


def as_holder(site: Site, request: Request, policies: list[str]) -> Request:
    request.headers = {"X-Vault-Token": token(site, policies)["client_token"]}
    return request


def token_revocation(site: Site, children: int) -> Callable[[], Request]:
    def make() -> Request:
        parent = token(site, ["all"])["client_token"]
        site.fill(children, lambda _: Request("POST", "auth/token/create", {}, {"X-Vault-Token": parent}))
        return post("auth/token/revoke", token=parent)

    return make


def leases(site: Site, count: int) -> str:
    login = approle(site, 1)
    site.fill(count, lambda _: login)
    return login.path


def accessors(site: Site, count: int) -> Request:
    leases(site, count)
    return keys("auth/token/accessors")


def wrapping(count: int) -> Request:
    return Request("POST", "sys/wrapping/wrap", fields(count), {"X-Vault-Wrap-TTL": "1h"})


def unwrapping(site: Site, count: int) -> Callable[[], Request]:
    return lambda: post("sys/wrapping/unwrap", token=site.send(wrapping(count))["wrap_info"]["token"])


def password(site: Site, length: int) -> Request:
    text = f'length = {length}\nrule "charset" {{ charset = "abcdefghijkmnpqrstuvwxyz23456789" }}'
    site.post("sys/policies/password/app", policy=text)
    return get("sys/policies/password/app/generate")


def unmounting(site: Site, count: int) -> Callable[[], Request]:
    return lambda: Request("DELETE", f"sys/mounts/{tree(site, count)}")


def snapshot(site: Site, count: int) -> Request:
    tree(site, count)
    return get("sys/storage/raft/snapshot")


def mounted(site: Site, count: int, request: Request) -> Request:
    """Returns the request after the mounts exist. The rows of a group share them."""
    existing = site.send(get("sys/mounts"))["data"]
    missing = [name for name in names(count) if f"{name}/" not in existing]
    site.fill(len(missing), lambda n: post(f"sys/mounts/{missing[n]}", type="kv"))
    return request


def audit_hash(count: int) -> Request:
    return post("sys/audit-hash/file", input=encoded(count))


SYSTEM: list[Row] = [
    Row("snapshot", 100, "secrets", snapshot),
    Row(
        "list policies",
        20,
        "policies",
        lambda s, n: among(s, n, "sys/policies/acl", keys("sys/policies/acl"), policy=rules(1)),
    ),
    Row("write a policy", 50, "rules", policy_change),
    Row("read a policy", 50, "rules", lambda s, n: get(f"sys/policies/acl/{policy(s, n)}")),
    Row("capabilities", 5, "paths", capabilities),
    Row("generate a password", 10, "letters", password),
    Row("wrap", 20, "fields", lambda s, n: wrapping(n)),
    Row("unwrap", 20, "fields", unwrapping),
    Row("hash", 10, "kB", lambda s, n: post("sys/tools/hash", input=encoded(n * 1000))),
    Row("random bytes", 100, "bytes", lambda s, n: post("sys/tools/random", bytes=n)),
    Row("hash for the audit log", 100, "bytes", lambda s, n: audit_hash(n)),
    Row("list quotas", 3, "quotas", lambda s, n: quotas(s, n)),
    Row("list leases", 100, "leases", lambda s, n: keys(f"sys/leases/lookup/{leases(s, n)}")),
    Row("revoke a prefix", 50, "leases", lambda s, n: lambda: post(f"sys/leases/revoke-prefix/{leases(s, n)}")),
    Row("disable a mount", 30, "secrets", unmounting),
]


def quotas(site: Site, count: int) -> Request:
    for _ in range(count):
        site.post(f"sys/quotas/rate-limit/{site.name()}", rate=1000, path=site.mount("kv"))
    return keys("sys/quotas/rate-limit")


MOUNTS: list[Row] = [
    Row("list", 10, "mounts", lambda s, n: mounted(s, n, get("sys/mounts"))),
    Row("list for the web UI", 10, "mounts", lambda s, n: mounted(s, n, get("sys/internal/ui/mounts"))),
    Row("tune", 10, "mounts", lambda s, n: mounted(s, n, post("sys/mounts/name-0/tune", description="x"))),
    Row("health", 10, "mounts", lambda s, n: mounted(s, n, get("sys/health"))),
    Row("seal status", 10, "mounts", lambda s, n: mounted(s, n, get("sys/seal-status"))),
    Row("metrics", 10, "mounts", lambda s, n: mounted(s, n, get("sys/metrics"))),
    Row("Raft's configuration", 10, "mounts", lambda s, n: mounted(s, n, get("sys/storage/raft/configuration"))),
    Row("OpenAPI", 10, "mounts", lambda s, n: mounted(s, n, get("sys/internal/specs/openapi"))),
    Row(
        "list namespaces",
        3,
        "namespaces",
        lambda s, n: among(s, n, "sys/namespaces", keys("sys/namespaces")),
        in_vault=False,
    ),
    Row("problems", 10, "mounts", lambda s, n: mounted(s, n, get("sys/problems")), in_vault=False),
]

TOKENS: list[Row] = [
    Row("list accessors", 100, "tokens", accessors),
    Row("create", 3, "policies", lambda s, n: post("auth/token/create", policies=names(n))),
    Row("create a batch token", 3, "policies", lambda s, n: post("auth/token/create", policies=names(n), type="batch")),
    Row("look up", 3, "policies", lambda s, n: as_holder(s, get("auth/token/lookup-self"), names(n))),
    Row("renew", 3, "policies", lambda s, n: as_holder(s, post("auth/token/renew-self"), names(n))),
    Row("revoke", 5, "children", token_revocation),
]


def group(site: Site, members: int) -> Request:
    entities = [site.post("identity/entity", name=site.name())["data"]["id"] for _ in range(members)]
    return post(f"identity/group/name/{site.name()}", member_entity_ids=entities)


def written(site: Site, request: Request) -> Request:
    site.send(request)
    return get(request.path)


def identity_token(site: Site, count: int) -> Request:
    login = approle(site, 1)
    site.post(login.path.replace("login", "role/app"), token_policies="all")
    holder = site.send(login)["auth"]
    site.post(f"identity/entity/id/{holder['entity_id']}", metadata=fields(count))
    site.post("identity/oidc/key/app", allowed_client_ids="*", algorithm="ES256")
    site.post("identity/oidc/role/app", key="app", template='{"about": {{identity.entity.metadata}}}')
    return Request("GET", "identity/oidc/token/app", None, {"X-Vault-Token": holder["client_token"]})


IDENTITY: list[Row] = [
    Row("list entities", 50, "entities", lambda s, n: among(s, n, "identity/entity/name", keys("identity/entity/id"))),
    Row("write an entity", 5, "fields", lambda s, n: post("identity/entity/name/ann", metadata=fields(n))),
    Row("read an entity", 5, "fields", lambda s, n: written(s, post("identity/entity/name/ann", metadata=fields(n)))),
    Row("write a group", 20, "members", group),
    Row("read a group", 20, "members", lambda s, n: written(s, group(s, n))),
    Row("identity token", 3, "claims", identity_token),
]
