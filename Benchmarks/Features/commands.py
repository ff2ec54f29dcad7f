"""The rows of the command line and the agent."""

import json
from pathlib import Path

from samples import fields, names, prose, rules
from secrets_engines import authority, kv, tree
from system import mounted, policy, token
from work import Command, Row, Site, get


def among_mounts(site: Site, count: int, *words: str) -> Command:
    mounted(site, count, get("sys/mounts"))
    return Command(*words)


def applications(site: Site, count: int) -> Path:
    blocks = (f'app "a{n}" {{\n  secret "team/a{n}/db" {{\n    value "user" {{}}\n  }}\n}}\n' for n in range(count))
    return site.save(
        'mount "kvv2" { type = "kv-v2" }\nauth_method "kubernetes" { type = "kubernetes" }\n' + "".join(blocks)
    )


def audit_query(site: Site, count: int) -> Command:
    tree(site, 50)
    lines = (site.node.folder / "audit.log").read_text().splitlines(keepends=True)[-100:]
    return Command("audit", "query", "-sort", "-limit=10", site.save("".join(lines) * (count // 100), ".log"))


def health_check(site: Site, count: int) -> Command:
    checks = site.save('{"leaves_are_renewed": {"enabled": true}}', ".json")
    return Command("pki", "health-check", "-default-disabled", "-health-config", checks, authority(site, count))


COMMANDS: list[Row] = [
    Row("status", 3, "mounts", lambda s, n: among_mounts(s, n, "status")),
    Row("secrets list", 10, "mounts", lambda s, n: among_mounts(s, n, "secrets", "list", "-detailed")),
    Row("kv get", 50, "fields", lambda s, n: Command("kv", "get", f"{kv(s, fields(n))}/app")),
    Row("kv get as JSON", 30, "kB", lambda s, n: Command("kv", "get", "-format=json", f"{kv(s, {'a': prose(n)})}/app")),
    Row("kv get as YAML", 30, "kB", lambda s, n: Command("kv", "get", "-format=yaml", f"{kv(s, {'a': prose(n)})}/app")),
    Row("kv put", 50, "fields", lambda s, n: Command("kv", "put", f"{kv(s, {})}/app", *names(n, "key{}=value"))),
    Row("kv put of a file", 30, "kB", lambda s, n: Command("kv", "put", f"{kv(s, {})}/app", f"a=@{s.save(prose(n))}")),
    Row("kv list", 100, "secrets", lambda s, n: Command("kv", "list", f"{tree(s, n, n)}/0")),
    Row("policy write", 50, "rules", lambda s, n: Command("policy", "write", "app", s.save(rules(n)))),
    Row("policy read", 50, "rules", lambda s, n: Command("policy", "read", policy(s, n))),
    Row("policy fmt", 50, "rules", lambda s, n: Command("policy", "fmt", s.save(rules(n)))),
    Row("token lookup", 3, "policies", lambda s, n: Command("token", "lookup", token(s, names(n))["client_token"])),
    Row("login", 3, "policies", lambda s, n: Command("login", "-no-store", token(s, names(n))["client_token"])),
    Row(
        "kv list -recursive",
        100,
        "secrets",
        lambda s, n: Command("kv", "list", "-recursive", tree(s, n)),
        in_vault=False,
    ),
    Row(
        "kv find",
        50,
        "secrets",
        lambda s, n: Command("kv", "find", f"-value={fields(1)['FIELD_0']}", f"{tree(s, n)}/"),
        in_vault=False,
    ),
    Row(
        "app manifests",
        100,
        "applications",
        lambda s, n: Command("app", "manifests", "a0", applications(s, n)),
        in_vault=False,
    ),
    Row("config plan", 30, "applications", lambda s, n: Command("config", "plan", applications(s, n)), in_vault=False),
    Row("audit query", 2000, "entries", audit_query, in_vault=False),
    Row("pki health-check", 90, "certificates", health_check, in_vault=False),
]


def agent(site: Site, templates: list[str]) -> Command:
    login = {"type": "token_file", "config": {"token_file_path": str(site.save(site.token, ".token"))}}
    files = [{"contents": text, "destination": str(site.node.folder / site.name())} for text in templates]
    settings = {"exit_after_auth": True, "auto_auth": {"method": [login]}, "template": files}
    return Command("agent", f"-config={site.save(json.dumps(settings), '.json')}")


def many_templates(site: Site, count: int) -> Command:
    path = f"{tree(site, count, count)}/data/0"
    return agent(
        site, [f'{{{{ with secret "{path}/{n}" }}}}{{{{ .Data.data.FIELD_0 }}}}{{{{ end }}}}' for n in range(count)]
    )


def many_secrets(site: Site, count: int) -> Command:
    body = (
        '{{ range secrets "M/metadata/0" }}'
        '{{ with secret (print "M/data/0/" .) }}{{ .Data.data.FIELD_0 }}{{ end }}{{ end }}'
    )
    return agent(site, [body.replace("M/", f"{tree(site, count, count)}/")])


def many_fields(site: Site, count: int) -> Command:
    body = (
        '{{ with secret "M/data/app" }}{{ range $k, $v := .Data.data }}{{ $k }}={{ $v | toJSON }}\n{{ end }}{{ end }}'
    )
    return agent(site, [body.replace("M/", f"{kv(site, fields(count))}/")])


AGENT: list[Row] = [
    Row("start with many templates", 40, "templates", many_templates),
    Row("a template of many secrets", 40, "secrets", many_secrets),
    Row("a template of many fields", 200, "fields", many_fields),
]
