"""The resources that the Vault Secrets Operator serves before a handover."""

from .cases import HELM, KUBECTL, Original, workload
from .kubelet import vso_deployment
from .objects import VSO, manifest

APPROLE = {"method": "appRole", "mount": "approle", "appRole": {"roleId": "shop", "secretRef": "approle"}}
KUBERNETES = {"method": "kubernetes", "mount": "kubernetes", "kubernetes": {"role": "web", "serviceAccount": "web"}}
TLS = "kubernetes.io/tls"
URL = "postgresql://{{ .Secrets.username }}:{{ .Secrets.password }}@db/shop"


def case(kind, name, destination=None, metadata=None, **spec):
    spec = {
        "vaultAuthRef": "approle",
        "destination": {"name": name, "create": True, **(destination or {})},
        "rolloutRestartTargets": [{"kind": "Deployment", "name": name}],
        **spec,
    }
    return manifest(VSO, kind, name, metadata=metadata, spec={key: spec[key] for key in spec if spec[key] is not None})


def static(name, path="plain", destination=None, **spec):
    spec = {"type": "kv-v2", "mount": "secret", "path": path, "refreshAfter": "1h", **spec}
    return case("VaultStaticSecret", name, destination, **spec)


def dynamic(name, path="creds/app", destination=None, **spec):
    return case("VaultDynamicSecret", name, destination, **{"mount": "db", "path": path, **spec})


def certificate(name, mount, destination=None, **spec):
    role = "leased" if name.startswith("leased") else "web"
    return case("VaultPKISecret", name, destination, mount=mount, role=role, commonName="shop.example.com", **spec)


def transformed(templates=None, **transformation):
    texts = {"templates": {key: {"text": text} for key, text in templates.items()}} if templates else {}
    return {"transformation": {**texts, **transformation}}


def static_secrets():
    for path in ("plain", "numbers", "nested", "text", "encoded"):
        yield static(f"kv-2-{path}", path)
        yield static(f"kv-1-{path}", path, type="kv-v1", mount="kv1")
    yield static("kv-version", "versions", version=1)
    yield static("kv-short-interval", refreshAfter="2s")
    yield static("kv-no-interval", refreshAfter=None)
    yield static("kv-no-hmac", hmacSecretData=False)
    yield static("kv-helm", metadata=HELM)
    yield static("kv-kubectl", metadata=KUBECTL)
    yield static("kv-account", vaultAuthRef="account")
    yield static("kv-global", vaultAuthRef="inherited")
    yield static("kv-default-login", vaultAuthRef=None)
    yield static("kv-labels", destination={"labels": {"team": "shop"}, "annotations": {"note": "a"}})
    yield static("kv-docker", "docker", {"type": "kubernetes.io/dockerconfigjson"})
    yield static("kv-basic-auth", destination={"type": "kubernetes.io/basic-auth"})
    yield static("kv-existing", destination={"create": False})
    yield static("kv-no-raw", destination=transformed(excludeRaw=True))
    yield static("kv-includes", destination=transformed(includes=["^pass", "host"]))
    yield static("kv-excludes", destination=transformed(excludes=["name$"], excludeRaw=True))
    yield static("kv-template", destination=transformed({"url": URL}, excludes=[".*"]))
    yield static("kv-shared", destination=transformed(transformationRefs=[{"name": "shared"}]))
    chosen = [{"name": "shared", "ignoreExcludes": True, "templateRefs": [{"name": "url", "keyOverride": "URL"}]}]
    yield static("kv-chosen", destination=transformed(transformationRefs=chosen))
    functions = {
        "env": '{{ range $key, $value := .Secrets }}{{ $key | upper }}={{ $value | quote }}{{ "\\n" }}{{ end }}',
        "encoded": '{{ get .Secrets "password" | b64enc }}',
        "context": "{{ .Metadata.version }} {{ .Metadata.custom_metadata.team }} {{ .Labels.team }}",
    }
    yield static("kv-functions", destination=transformed(functions), metadata=KUBECTL)
    printed = {
        "printed": "{{ .Secrets.price }} {{ .Secrets.big }} {{ .Secrets.power }}",
        "all": "{{ toJson .Secrets }}",
    }
    yield static("kv-printed-numbers", "numbers", transformed(printed))
    printed = {"printed": "{{ .Secrets.list }} {{ .Secrets.map }}", "pretty": "{{ toPrettyJson .Secrets }}"}
    yield static("kv-printed-nested", "nested", transformed(printed))
    yield static("kv-binary", "encoded", transformed({"bytes": "{{ b64dec .Secrets.binary }}"}))


def dynamic_secrets():
    yield dynamic("login-plain")
    yield dynamic("login-revoke", revoke=True, renewalPercent=80)
    yield dynamic("login-template", destination=transformed({"url": URL}, excludeRaw=True))
    yield dynamic("login-account", vaultAuthRef="account", metadata=HELM)
    yield dynamic("role-period", "static-creds/fixed", allowStaticCreds=True)
    yield dynamic("role-schedule", "static-creds/scheduled", allowStaticCreds=True)
    only_url = transformed({"url": URL}, excludeRaw=True, includes=["username", "password"])
    yield dynamic("role-template", "static-creds/fixed", only_url, allowStaticCreds=True)
    policy = "policies/password/letters/generate"
    yield dynamic("generated-password", policy, mount="sys")
    yield dynamic("generated-yearly", policy, mount="sys", refreshAfter="8760h", metadata=KUBECTL)
    post = {"requestHTTPMethod": "POST", "params": {"common_name": "shop.example.com"}}
    yield dynamic("leasedcert-dynamic", "issue/leased", mount="issuing", **post)


def certificates():
    for mount in ("root", "issuing"):
        yield certificate(f"cert-{mount}", mount)
        yield certificate(f"cert-{mount}-tls", mount, {"type": TLS})
        yield certificate(f"leasedcert-{mount}", mount)
    yield certificate("leasedcert-tls", "issuing", {"type": TLS}, revoke=True)
    yield certificate("cert-names", "issuing", altNames=["a.example.com"], ipSans=["10.0.0.1"], expiryOffset="5m")
    yield certificate("cert-pkcs8", "issuing", privateKeyFormat="pkcs8", metadata=HELM)
    yield certificate("cert-bundle", "issuing", format="pem_bundle")
    yield certificate("cert-revoke", "root", transformed(excludeRaw=True), revoke=True, clear=True)
    yield certificate("cert-template", "issuing", {"type": TLS, **transformed(transformationRefs=[{"name": "tls"}])})


def manifests(address):
    shared = {
        "sourceTemplates": [{"name": "helpers", "text": '{{ define "url" }}' + URL + "{{ end }}"}],
        "templates": {"url": {"name": "shared-url", "text": '{{ template "url" . }}'}},
        "excludes": ["password"],
    }
    tls = {"tls.crt": {"text": "{{ .Secrets.certificate }}"}, "tls.key": {"text": "{{ .Secrets.private_key }}"}}
    cases = [*static_secrets(), *dynamic_secrets(), *certificates()]
    connection = {"address": address, "skipTLSVerify": False}
    return [
        # The chart puts the defaults in VSO's namespace, and the user copies them to Coffer's.
        *(manifest(VSO, "VaultConnection", "default", namespace, spec=connection) for namespace in ("vso", "coffer")),
        *(manifest(VSO, "VaultAuth", "default", namespace, spec=KUBERNETES) for namespace in ("vso", "coffer")),
        manifest(VSO, "VaultConnection", "server", spec=connection),
        manifest(VSO, "VaultAuth", "approle", spec={"vaultConnectionRef": "server", **APPROLE}),
        manifest(VSO, "VaultAuth", "account", spec=KUBERNETES),
        manifest(
            VSO,
            "VaultAuthGlobal",
            "common",
            spec={
                "vaultConnectionRef": "server",
                "defaultAuthMethod": "kubernetes",
                "defaultMount": "kubernetes",
                "kubernetes": KUBERNETES["kubernetes"],
            },
        ),
        manifest(VSO, "VaultAuth", "inherited", spec={"vaultAuthGlobalRef": {"name": "common"}}),
        manifest(VSO, "SecretTransformation", "shared", spec=shared),
        manifest(VSO, "SecretTransformation", "tls", spec={"templates": tls}),
        manifest("v1", "Secret", "kv-existing"),
        *(workload(each["metadata"]["name"]) for each in cases),
        *cases,
    ]


VSO_1_4 = Original(
    name="vso-1.4",
    family="vso",
    deployment=vso_deployment(),
    manifests=manifests,
    delivering=tuple((VSO, kind) for kind in ("VaultStaticSecret", "VaultDynamicSecret", "VaultPKISecret")),
    supporting=tuple(
        (VSO, kind) for kind in ("VaultConnection", "VaultAuthGlobal", "VaultAuth", "SecretTransformation")
    ),
    min_secrets=50,
)
