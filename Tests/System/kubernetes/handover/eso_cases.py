"""The resources that the External Secrets Operator serves before a handover."""

import functools

from .cases import HELM, KUBECTL, Original, workload
from .kubelet import eso_deployment
from .objects import ESO, GENERATORS, OLD_ESO, PUSH, manifest

APPROLE = {
    "appRole": {"path": "approle", "roleId": "shop", "secretRef": {"name": "approle", "key": "id", "namespace": "shop"}}
}
KUBERNETES = {"kubernetes": {"mountPath": "kubernetes", "role": "web", "serviceAccountRef": {"name": "web"}}}
TEAMS = ("team-a", "team-b")
RESTART_TARGETS = "coffer.dev/rollout-restart-targets"


def provider(address, **fields):
    return {"server": address, "path": "secret", "version": "v2", "auth": APPROLE, **fields}


def generator(kind, name):
    return {"generatorRef": {"apiVersion": GENERATORS, "kind": kind, "name": name}}


def extract(key, **fields):
    return [{"extract": {"key": key, **fields}}]


def fields_of(key, *properties, **options):
    return [
        {"secretKey": name.replace(".", "-"), "remoteRef": {"key": key, "property": name, **options}}
        for name in properties
    ]


def template(data, **fields):
    return {"template": {"engineVersion": "v2", "data": data, **fields}}


def restarting(name):
    return {"annotations": {RESTART_TARGETS: f"Deployment/{name}"}}


def stored(name, store="kv2", metadata=None, **spec):
    source = {} if "data" in spec else {"dataFrom": extract("plain")}
    reference = {"name": store, "kind": "ClusterSecretStore" if store == "shared" else "SecretStore"}
    spec = {"refreshInterval": "1h", "secretStoreRef": reference, **source, **spec}
    return manifest(ESO, "ExternalSecret", name, metadata=metadata, spec=spec)


def generated(name, kind="Password", source="password", metadata=None, **spec):
    spec = {"refreshInterval": "1h", "dataFrom": [{"sourceRef": generator(kind, source)}], **spec}
    return manifest(ESO, "ExternalSecret", name, metadata=metadata, spec=spec)


def pushed(name, selector=None, store="kv2", metadata=None, **spec):
    """Writes to the path `pushed/NAME`."""
    match = {"secretKey": "password", "remoteRef": {"remoteKey": f"pushed/{name}", "property": "password"}}
    spec = {
        "refreshInterval": "1h",
        "secretStoreRefs": [{"name": store, "kind": "SecretStore"}],
        "selector": selector or {"secret": {"name": "source"}},
        "data": [{"match": match}],
        **spec,
    }
    return manifest(PUSH, "PushSecret", name, metadata=metadata, spec=spec)


def for_teams(child):
    name = child["metadata"]["name"]
    spec = {"namespaceSelectors": [{"matchLabels": {"team": "true"}}], "externalSecretSpec": child["spec"]}
    return manifest(ESO, "ClusterExternalSecret", name, spec={"externalSecretName": name, **spec})


def common_cases():
    """Those that ESO 0.14 has, too."""
    for path in ("plain", "amounts", "nested"):
        yield stored(f"kv-2-{path}", dataFrom=extract(path))
        yield stored(f"kv-1-{path}", "kv1", dataFrom=extract(path))
    yield stored("kv-number-fields", data=fields_of("numbers", "price", "count", "big", "tiny", "zero"))
    yield stored("inexact-large", dataFrom=extract("numbers"))
    yield stored("inexact-exponent", data=fields_of("numbers", "power"))
    yield stored("kv-short-interval", refreshInterval="3s")
    yield stored("kv-zero-interval", refreshInterval="0")
    yield stored("kv-helm", metadata=HELM)
    yield stored("kv-template", target=template({"url": "postgresql://{{ .username }}:{{ .password }}@{{ .host }}"}))
    yield stored("kv-restart", metadata=restarting("kv-restart"))
    yield stored("kv-merge", target={"creationPolicy": "Merge"})
    yield stored("foreign-fake", "fake", data=[{"secretKey": "key", "remoteRef": {"key": "key"}}])
    yield generated("generated-yearly", refreshInterval="8760h")
    yield generated("generated-zero-interval", refreshInterval="0")
    yield generated("generated-helm", metadata=HELM)
    yield generated("generated-kubectl", metadata=KUBECTL)
    yield generated("generated-restart", metadata=restarting("generated-restart"))
    yield generated("generated-uuid", "UUID", "id")
    both = [*extract("plain"), {"sourceRef": generator("Password", "password")}]
    yield stored("generated-with-store", dataFrom=both, metadata=HELM)
    yield generated("login-generator", "VaultDynamicSecret", "login", restarting("login-generator"))
    yield generated("cert-generator", "VaultDynamicSecret", "certificate")
    yield pushed("kv-push")
    yield pushed("kv-push-delete", store="deleting", deletionPolicy="Delete")
    yield pushed("generated-push-zero", generator("Password", "password"), refreshInterval="0")
    yield for_teams(stored("kv-teams", "shared"))
    yield for_teams(generated("generated-teams", "ClusterGenerator", "password"))


def newer_cases():
    for path in ("text", "encoded"):
        yield stored(f"kv-2-{path}", dataFrom=extract(path))
    yield stored("kv-1-number-fields", "kv1", data=fields_of("numbers", "price", "big", "power"))
    yield stored("kv-nested-fields", data=fields_of("nested", "list", "map", "map.a.b", "list.1", "flag"))
    whole = [{"secretKey": key, "remoteRef": {"key": key}} for key in ("amounts", "nested", "text")]
    yield stored("kv-whole", data=whole)
    yield stored("kv-inner-document", dataFrom=extract("encoded", property="document"))
    yield stored("kv-version", data=fields_of("versions", "key", version="1"))
    yield stored("kv-base64", data=fields_of("encoded", "binary", decodingStrategy="Base64"))
    yield stored("kv-auto-decoding", dataFrom=extract("encoded", decodingStrategy="Auto"))
    yield stored("kv-metadata", dataFrom=extract("plain", metadataPolicy="Fetch"))
    yield stored("kv-metadata-field", data=fields_of("plain", "team", "tier", metadataPolicy="Fetch"))
    yield stored(
        "kv-whole-metadata", data=[{"secretKey": "all", "remoteRef": {"key": "plain", "metadataPolicy": "Fetch"}}]
    )
    yield stored("kv-find-name", dataFrom=[{"find": {"path": "folder", "name": {"regexp": ".*"}}}])
    yield stored("kv-find-tags", dataFrom=[{"find": {"path": "folder", "tags": {"team": "shop"}}}])
    rewrite = [{"regexp": {"source": "(.*)", "target": "db_$1"}}, {"transform": {"template": "{{ .value | upper }}"}}]
    yield stored("kv-rewrite", dataFrom=[{**extract("plain")[0], "rewrite": rewrite}])
    yield stored("kv-account", "account")
    yield stored("kv-cluster-store", "shared")
    yield stored("kv-kubectl", metadata=KUBECTL)
    yield stored("kv-on-change", refreshPolicy="OnChange")
    yield stored("kv-created-once", refreshPolicy="CreatedOnce")
    yield stored("kv-orphan", target={"creationPolicy": "Orphan"})
    yield stored("kv-immutable", target={"immutable": True})
    yield stored("kv-deletion", target={"deletionPolicy": "Delete"})
    functions = {"json": "{{ . | toJson }}", "yaml": "{{ . | toYaml }}", "encoded": "{{ .password | b64enc }}"}
    yield stored("kv-functions", target=template(functions, mergePolicy="Merge", metadata={"labels": {"a": "b"}}))
    docker = template({".dockerconfigjson": '{"auths": {"{{ .host }}": {}}}'}, type="kubernetes.io/dockerconfigjson")
    yield stored("kv-docker", target=docker)
    literal = [{"target": "Data", "literal": "{{ range $key, $value := . }}x-{{ $key }}: {{ $value }}\n{{ end }}"}]
    yield stored("kv-template-from", target=template({}, templateFrom=literal))
    yield stored("random-template", refreshPolicy="OnChange", target=template({"id": "{{ uuidv4 }}"}))
    yield generated("generated-on-change", refreshPolicy="OnChange")
    yield generated("generated-on-change-helm", metadata=HELM, refreshPolicy="OnChange")
    yield generated("generated-on-change-uuid", "UUID", "id", KUBECTL, refreshPolicy="OnChange")
    yield generated("generated-once", refreshPolicy="CreatedOnce", target={"creationPolicy": "Orphan"})
    yield generated("generated-template", refreshPolicy="OnChange", target=template({"url": "db://{{ .password }}"}))
    yield generated("generated-by-server", "VaultDynamicSecret", "policy", refreshPolicy="OnChange")
    yield generated("role-generator", "VaultDynamicSecret", "role")
    yield generated("leasedcert-generator", "VaultDynamicSecret", "leased")
    yield generated("login-cluster-generator", "ClusterGenerator", "login")
    yield pushed("kv-push-if-absent", updatePolicy="IfNotExists", metadata=HELM)
    yield pushed("generated-push-yearly", generator("Password", "password"), metadata=KUBECTL, refreshInterval="8760h")


def supporting(address):
    def store(name, kind="SecretStore", **fields):
        return manifest(ESO, kind, name, spec={"provider": {"vault": provider(address, **fields)}})

    def dynamic(path, **fields):
        return {"path": path, "provider": {"server": address, "auth": APPROLE}, **fields}

    issue = {"method": "POST", "parameters": {"common_name": "shop.example.com"}}
    generators = {
        "login": dynamic("db/creds/app"),
        "role": dynamic("db/static-creds/fixed"),
        "policy": dynamic("sys/policies/password/letters/generate"),
        "certificate": dynamic("issuing/issue/web", **issue),
        "leased": dynamic("root/issue/leased", **issue),
    }
    password = {"length": 24, "symbols": 0, "noUpper": False, "allowRepeat": True}
    everywhere = {
        "password": {"kind": "Password", "generator": {"passwordSpec": password}},
        "login": {"kind": "VaultDynamicSecret", "generator": {"vaultDynamicSecretSpec": generators["login"]}},
    }
    return [
        *(manifest("v1", "Namespace", name, metadata={"labels": {"team": "true"}}) for name in TEAMS),
        manifest("v1", "Secret", "source", stringData={"password": "pushed"}),
        manifest("v1", "Secret", "kv-merge", stringData={"own": "stays"}),
        store("kv2"),
        store("deleting"),
        store("kv1", path="kv1", version="v1"),
        store("account", auth=KUBERNETES),
        store("shared", "ClusterSecretStore"),
        manifest(ESO, "SecretStore", "fake", spec={"provider": {"fake": {"data": [{"key": "key", "value": "fake"}]}}}),
        manifest(GENERATORS, "Password", "password", spec=password),
        manifest(GENERATORS, "UUID", "id", spec={}),
        *(manifest(GENERATORS, "VaultDynamicSecret", name, spec=spec) for name, spec in generators.items()),
        *(manifest(GENERATORS, "ClusterGenerator", name, spec=spec) for name, spec in everywhere.items()),
    ]


def manifests(version, groups, address):
    cases = [case for group in groups for case in group()]
    restarted = [case for case in cases if RESTART_TARGETS in case["metadata"].get("annotations", {})]
    items = [*supporting(address), *(workload(case["metadata"]["name"]) for case in restarted), *cases]
    return [{**item, "apiVersion": version} if item["apiVersion"] == ESO else item for item in items]


def release(number, version, groups, **fields):
    return Original(
        name=f"eso-{number}",
        family="eso",
        deployment=eso_deployment(f"{number}.0"),
        manifests=functools.partial(manifests, version, groups),
        delivering=((version, "ExternalSecret"), (PUSH, "PushSecret")),
        supporting=(
            *((version, kind) for kind in ("SecretStore", "ClusterSecretStore", "ClusterExternalSecret")),
            *((GENERATORS, kind) for kind in ("Password", "UUID", "VaultDynamicSecret", "ClusterGenerator")),
        ),
        **fields,
    )


ESO_2_9 = release("2.9", ESO, (common_cases, newer_cases), min_secrets=50, hash_name="sha3_224")
ESO_0_14 = release("0.14", OLD_ESO, (common_cases,), min_secrets=25, hash_name="md5")
