"""Good inputs, which the fuzzer damages."""

import base64
import io
import zipfile

MESSAGES = [
    b"GET /v1/sys/health HTTP/1.1\r\nHost: a\r\n\r\n",
    b"POST /v1/secret/data/a HTTP/1.1\r\nHost: a\r\nX-Vault-Token: root\r\nContent-Length: 19\r\n\r\n"
    b'{"data":{"a":"bcd"}}',
    b"PUT /v1/secret/data/a HTTP/1.1\r\nHost: a\r\nX-Vault-Token: root\r\nTransfer-Encoding: chunked\r\n\r\n"
    b'5\r\n{"dat\r\n10;x=y\r\na":{"a":"bcdef"\r\n2\r\n}}\r\n0\r\nX-Trailer: 1\r\n\r\n',
    b"LIST /v1/secret/metadata HTTP/1.1\r\nHost: a\r\nX-Vault-Token: root\r\nConnection: keep-alive\r\n\r\n",
    b"POST /v1/sys/capabilities-self HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer root\r\nExpect: 100-continue\r\n"
    b'Content-Length: 12\r\n\r\n{"path":"a"}',
    b"GET http://a/v1/sys/health?standbyok=true HTTP/1.0\r\nConnection: close\r\n\r\n",
    b"GET /v1/sys/health HTTP/1.1\r\nHost: a\r\nUpgrade: h2c\r\nConnection: Upgrade, HTTP2-Settings\r\n"
    b"HTTP2-Settings: AAMAAABkAAQAAP__\r\n\r\n",
    b"GET /v1/sys/events/subscribe/kv*?filter=operation+!=+x HTTP/1.1\r\nHost: a\r\nX-Vault-Token: root\r\n"
    b"Upgrade: websocket\r\nConnection: Upgrade\r\n"
    b"Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
    b"Sec-WebSocket-Version: 13\r\n\r\n\x89\x81\x01\x02\x03\x04A\x8a\x80\x01\x02\x03\x04\x88\x80\x01\x02\x03\x04",
    b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\x00\x00\x12\x04\x00\x00\x00\x00\x00\x00\x03\x00\x00\x00\x64\x00\x04\x00\x00"
    b"\xff\xff\x00\x06\x00\x01\x00\x00"
    b"\x00\x00\x10\x01\x05\x00\x00\x00\x01\x82\x84\x86\x41\x8a\x08\x9d\x5c\x0b\x81\x70\xdc\x78\x0f\x03",
    b"GET /v1/sys/health HTTP/1.1\r\nHost: a\r\n\r\nGET /v1/sys/seal-status HTTP/1.1\r\nHost: a\r\n\r\n" * 3,
]
BODIES = [
    (
        "POST",
        "/v1/secret/data/a",
        b'{"data":{"a":"b","n":1.5e10,"l":[1,"\\u00e9\\ud83d\\udd11",null,true]},"options":{"cas":0}}',
    ),
    ("PATCH", "/v1/secret/data/a", b'{"data":{"a":{"b":[1,2,{"c":null}]}},"options":{"cas":1}}'),
    (
        "POST",
        "/v1/secret/metadata/a",
        b'{"max_versions":5,"cas_required":false,"delete_version_after":"3h25m19s","custom_metadata":{"a":"b"}}',
    ),
    ("PATCH", "/v1/secret/metadata/a", b'{"max_versions":5,"custom_metadata":{"a":null,"b":"c"}}'),
    ("POST", "/v1/secret/destroy/a", b'{"versions":[1,2,"3"]}'),
    (
        "POST",
        "/v1/auth/token/create",
        b'{"policies":["default","a"],"ttl":"1h","num_uses":3,"meta":{"a":"b"},"explicit_max_ttl":"2h","period":60,'
        b'"no_parent":false}',
    ),
    ("POST", "/v1/sys/capabilities-self", b'{"paths":["secret/data/a","sys/mounts","+/x/*"]}'),
    ("POST", "/v1/sys/tools/hash/sha2-256", b'{"input":"YWJj","format":"base64"}'),
    ("POST", "/v1/sys/wrapping/wrap", b'{"a":{"b":["c",1,2.5,null]}}'),
    (
        "POST",
        "/v1/sys/mounts/fuzz",
        b'{"type":"kv","options":{"version":"2"},"config":{"default_lease_ttl":"1h","listing_visibility":"unauth"}}',
    ),
    (
        "POST",
        "/v1/sys/mounts/secret/tune",
        b'{"description":"a","audit_non_hmac_request_keys":["a"],"passthrough_request_headers":"X-A"}',
    ),
    (
        "POST",
        "/v1/identity/oidc/key/fuzz",
        b'{"algorithm":"EdDSA","rotation_period":"1h","verification_ttl":60,"allowed_client_ids":["*"]}',
    ),
    (
        "POST",
        "/v1/identity/oidc/scope/fuzz",
        b'{"template":"{\\"a\\": {{identity.entity.name}}, \\"b\\": [{{time.now.plus.1h}}, {}]}","description":"d"}',
    ),
    (
        "POST",
        "/v1/identity/oidc/introspect",
        b'{"token":"eyJhbGciOiJFZERTQSIsImtpZCI6ImEifQ.eyJzdWIiOiJhIn0.AAAA","client_id":"a"}',
    ),
    (
        "POST",
        "/v1/identity/oidc/client/fuzz",
        b'{"key":"default","redirect_uris":["http://127.0.0.1:1/a"],"assignments":["allow_all"],"id_token_ttl":"1h"}',
    ),
    (
        "POST",
        "/v1/identity/oidc/provider/fuzz",
        b'{"issuer":"https://[::1]:8200","allowed_client_ids":["*"],"scopes_supported":[]}',
    ),
    (
        "POST",
        "/v1/identity/oidc/provider/default/token",
        b'{"grant_type":"authorization_code","code":"a","redirect_uri":"http://a","client_id":"b","client_secret":"c"}',
    ),
    ("POST", "/v1/cubbyhole/a", b'{"a":12345678901234567890.12345,"b":{"c":[]}}'),
]
POLICIES = [
    b'path "secret/data/+/x*" {\n  capabilities = ["create", "update", "patch"]\n'
    b'  allowed_parameters = { "a" = ["b*", 1], "*" = [] }\n'
    b'  denied_parameters = { "c" = [] }\n  required_parameters = ["a"]\n  min_wrapping_ttl = "1s"\n'
    b'  max_wrapping_ttl = "90m"\n}\n',
    b'# a\n/* b */ path "sys/{{identity.entity.id}}/*" { policy = "write" }\npath "a" { capabilities = ["deny",] }',
    b'{"name":"x","path":{"secret/*":{"capabilities":["read","list"],"allowed_parameters":{"a":[1,null,{"b":[]}]}}}}',
    b'path "a" { capabilities = ["read"] expiration = "2030-01-01T00:00:00Z" comment = <<EOT\ntext "${x}" \\u00e9\n'
    b"EOT\n}",
]
RULES = [
    b'length = 20\nrule "charset" {\n  charset = "abcdefghij"\n  min-chars = 1\n}\n'
    b'rule "charset" { charset = "0123456789" min-chars = 2 }\n',
    b'{"length":12,"rule":[{"charset":{"charset":"abc","min-chars":1}}]}',
]
TEMPLATES = [
    b'{{ printf "v-%s-%s-%-4s-%05d" (.DisplayName | truncate 8) (.RoleName | replace "-" "_") (random 20) 42 | '
    b"truncate 63 }}",
    b'{{- /* a */ -}}{{$n := .RoleName | truncate_sha256 20}}{{if and (eq $n "a" `b`) (not .DisplayName)}}{{$n | '
    b"uppercase}}{{else if gt (len $n) 3}}"
    b'{{slice $n 1 3}}{{else}}{{sha256 $n}}{{end}}_{{timestamp "2006-01-02T15:04:05.000Z07:00"}}_{{unix_time_millis}}'
    b"{{uuid | base64}}",
]
STATEMENTS = [
    b"CREATE ROLE \"{{name}}\" LOGIN PASSWORD '{{password}}' VALID UNTIL '{{expiration}}'; COMMENT ON ROLE "
    b"\"{{username}}\" IS 'a;b';",
    b"DO $body$ BEGIN EXECUTE format('CREATE ROLE %I LOGIN', '{{name}}'); PERFORM 1; END $body$; SELECT '{{unknown}}',"
    b" $$;{{name}}$$ \xc3\xa9",
    b'["CREATE ROLE \\"{{name}}\\" PASSWORD \'{{password}}\'", "SELECT 1; SELECT \'{{expiration}}\'"]',
]
STATEMENTS.append(base64.b64encode(STATEMENTS[0]))
SCHEDULES = [b"*/15 0-23/2 1,15,31 jan-Dec MON,wed-FRI", b"0 0 ? * SAT", b"@daily", b"CRON_TZ=UTC 5/10 * 29 2 *"]
CONFIGURATIONS = [
    b'storage "raft" {\n  path = "FOLDER"\n  node_id = "one"\n  performance_multiplier = 1\n'
    b'  retry_join { leader_api_addr = "http://127.0.0.1:1" }\n}\n'
    b'listener "tcp" {\n  address = "127.0.0.1:0"\n  tls_disable = true\n  max_request_size = 1048576\n'
    b'  http_read_timeout = "30s"\n'
    b'  x_forwarded_for_authorized_addrs = "10.0.0.0/8,::1"\n'
    b'  custom_response_headers { "default" = { "X-A" = ["b"] } "4xx" = { "X-B" = ["c"] } }\n'
    b'  telemetry { unauthenticated_metrics_access = true }\n}\ncluster_addr = "https://127.0.0.1:2"\n'
    b'api_addr = "http://127.0.0.1:1"\n'
    b'log_level = "debug"\ndefault_lease_ttl = "10h"\n'
    b'telemetry { prometheus_retention_time = "1m" disable_hostname = true }\n',
    b'storage "inmem" {}\nlistener "unix" { address = "FOLDER/socket" socket_mode = "0600" }\nui = false\n'
    b'seal "static" { current_key_id = "a" current_key = "0123456789abcdef0123456789abcdef" }\n'
    b'user_lockout "all" { lockout_threshold = 3 }\n'
    b'audit "file" "main" { description = "d" local = false options { file_path = "discard" log_raw = "true" } }\n',
    b'{"storage":{"inmem":{}},"listener":[{"tcp":{"address":"127.0.0.1:0","tls_disable":1,"max_json_depth":100}}],'
    b'"max_lease_ttl":"20h",'
    b'"disable_mlock":true,"service_registration":{"kubernetes":{"namespace":"a"}}}',
]
KEY_URLS = [
    b"otpauth://totp/Acme%20Co:mona@example.com?secret=GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ&issuer=Acme%20Co&"
    b"algorithm=SHA256&digits=8&period=60",
    b"otpauth://totp/mona?secret=gezd%20gnbv+gy3tqojq====&image=x#y",
]

AUDIT_LOG = (
    b'{"auth":{"accessor":"hmac-sha256:ab","policy_results":{"allowed":false}},"request":{"id":"a","operation":"read",'
    b'"path":"secret/data/a","remote_address":'
    b'"127.0.0.1"},"time":"2026-01-02T03:04:05.678Z","type":"request","chain":{"id":"0123456789abcdef","seq":1,"prev":"'
    + b"0" * 64
    + b'","begins":true,"torn":{"bytes":3,"hash":"'
    + b"a" * 64
    + b'"},"hash":"'
    + b"1" * 64
    + b'"}}\n'
    b'prefix {"error":"permission denied","time":"2026-01-02T03:04:06Z","type":"response",'
    b'"chain":{"id":"0123456789abcdef","seq":2,"prev":"' + b"1" * 64 + b'","hash":"' + b"2" * 64 + b'"}}\n'
)
# What commands read without a server: cases for policies, and audit logs.
OFFLINE = [
    (
        ".yaml",
        b'---\npolicies:\n  a: {text: \'path "x/*" { capabilities = ["read"] }\'}\n  b:\n    text: |\n'
        b'      path "y" {\n        policy = "write"\n      }\ncases:\n'
        b'- name: "one: 1"  # a\n  policies: [a, b]\n  operations: [read, list]\n  paths:\n    - x/1\n'
        b'    - "x\\u00e9"\n  expect: allow\n  wrap_ttl: 60\n'
        b"-\n  policies: a\n  path: z\n  operation: create\n  parameters: {k: [1, true, null], l: 'it''s'}\n"
        b"  expect: deny\n  sudo: false\n",
    ),
    (
        ".hcl",
        b'policy "a" { text = <<EOT\npath "x/{{identity.entity.name}}" { capabilities = ["read"] }\nEOT\n}\n'
        b'case "one" {\n  policies = ["a"]\n  operation = "read"\n'
        b'  path = "x/m"\n  expect = "allow"\n  entity { name = "m" metadata = { k = "v" } groups = ["g"] }\n'
        b'  capabilities = ["read"]\n}\n',
    ),
    (
        ".log",
        b'{"time":"2026-01-01T00:00:00Z","type":"request","auth":{"policies":["default"],'
        b'"policy_results":{"allowed":true}},"request":{"id":"1","operation":'
        b'"update","path":"sys/tools/hash","data":{"input":"hmac-sha256:ab"},"wrap_ttl":60}}\n{"type":"response"}\n',
    ),
]
# Files that other programs have exported.
IMPORTS = [
    (".env", b"# a\nexport A='x' # b\nB=\"y\\n\"\nC=d#e\n"),
    (".csv", b'folder,name,fields,login_uri,login_password\r\na/b,c,"d: e\r\nf","https://a,https://b","h ""i"""\r\n'),
    (
        ".json",
        b'{"encrypted":false,"folders":[{"id":"f","name":"a/b"}],"items":[{"id":"i","folderId":"f","name":"c",'
        b'"login":{"uris":[{"uri":"u"}],'
        b'"password":"p","fido2Credentials":[{}]},"fields":[{"name":"n","value":"v"}],"card":{"number":"1"},'
        b'"passwordHistory":[{}]}]}',
    ),
    (
        ".json",
        b'{"encrypted":true,"passwordProtected":true,"salt":"a","kdfType":0,"kdfIterations":1,'
        b'"encKeyValidation_DO_NOT_EDIT":'
        b'"2.AAECAwQFBgcICQoLDA0ODw==|AA==|AA==","data":"2.AAECAwQFBgcICQoLDA0ODw==|AA==|AA=="}',
    ),
]
with io.BytesIO() as stream:
    with zipfile.ZipFile(stream, "w", zipfile.ZIP_DEFLATED) as archive:
        archive.writestr(
            "export.data",
            '{"accounts":[{"vaults":[{"attrs":{"name":"v"},"items":[{"details":{"loginFields":[{"designation":"password",'
            '"value":"p"}],"documentAttributes":{"fileName":"f","documentId":"d"}},"overview":{"title":"t"}}]}]}]}',
        )
        archive.writestr("files/d___f", "content")
    IMPORTS.append((".1pux", stream.getvalue()))
TOKENS = [
    b"root",
    b"hvs.CAESIJlU9JMYEhOPYv4igdhm9PnZDrabYTobQ4Ymnlq1qY-LGh4KHGh2cy43OVRNMnZ0",
    b"hvb.AAAAAQKr8Yb1yQ2h",
    b"s.Nn5aTq",
    b"hvr.x",
]
PATHS = [
    b"secret/data/a/b",
    b"sys/policies/acl/x",
    b"sys/mounts/a/b/tune",
    b"cubbyhole/a%20b/%C3%A9",
    b"auth/token/lookup-accessor/abc",
    b"secret/metadata/a?list=true&after=x&limit=3",
    b"sys/internal/ui/mounts/secret/a",
    b"secret/data/%2e%2e/x?version=1",
]

TRANSIT_INPUT = base64.b64encode(b"invoice 2041").decode()
TRANSIT_CONTEXT = base64.b64encode(b"tenant").decode()
TRANSIT_KEYS = {
    "aes256-gcm96": {},
    "aes128-gcm96": {"derived": True, "convergent_encryption": True},
    "chacha20-poly1305": {"derived": True},
    "rsa-2048": {},
    "ed25519": {},
    "ecdsa-p256": {},
    "ecdsa-p521": {},
    "hmac": {"key_size": 32},
    "aes128-cmac": {},
    "ml-dsa": {"parameter_set": "44"},
}
for kind, fields in TRANSIT_KEYS.items():
    fields["type"] = kind
