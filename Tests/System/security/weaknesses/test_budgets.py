"""What a client without a token, or without a policy, can make the server do."""

TEN_YEARS = [("X-Vault-Wrap-TTL", "87600h")]


def test_strangers_wrap_only_logins(bench):
    def send(method, path, body=None, token=None):
        return bench.root.request(method, "/v1/" + path, body, token=token, headers=TEN_YEARS)

    assert send("POST", "sys/decode-token", {"encoded_token": "AAAA", "otp": "aaa"}).status == 400
    assert send("GET", "sys/internal/ui/mounts").json["wrap_info"] is None
    powerless = bench.token('path "a" { capabilities = ["read"] }')
    assert send("GET", "sys/wrapping/pubkey", token=powerless).json.get("wrap_info") is None
    bench.login("wrapped")
    assert send("POST", "auth/wrapped/login/wrapped", {"password": "pw"}).json["wrap_info"]["ttl"] == 32 * 24 * 3600
    short = bench.root.request("POST", "/v1/sys/wrapping/wrap", {"a": "b"}, headers=[("X-Vault-Wrap-TTL", "60")])
    assert send("POST", "sys/wrapping/unwrap", token=short.json["wrap_info"]["token"]).json["wrap_info"]["ttl"] < 60


def test_strangers_bodies_are_not_parsed(bench):
    body = b"[" + b" " * (1 << 20)
    assert bench.root.request("POST", "/v1/sys/decode-token", body, token=None).status == 413
    wrapped = bench.root.request("POST", "/v1/sys/wrapping/wrap", {"a": "b"}, headers=TEN_YEARS).json["wrap_info"]
    assert bench.root.request("POST", "/v1/sys/decode-token", body, token=wrapped["token"]).status == 413
    assert bench.root.request("POST", "/v1/secret/data/large", body, token="unknown").status == 403
    assert bench.root.request("POST", "/v1/secret/data/large", body).status == 400


def test_repeated_form_fields_are_counted(bench):
    form = [("Content-Type", "application/x-www-form-urlencoded")]
    statuses = [bench.root.request("POST", "/v1/a", b"a&" * count, form, None).status for count in (999, 1001)]
    assert statuses == [403, 400]


def test_invented_names_are_shortened(bench):
    bench.write("sys/auth/invented", {"type": "userpass"})
    bench.write("sys/auth/invented/tune", {"user_lockout_config": {"lockout_threshold": "1"}})
    names = ["a" * 5000 + end for end in "bc"]
    for name, expected in [(names[0], 400), (names[0], 403), (names[1], 400)]:
        bench.write("auth/invented/login/" + name, {"password": "wrong"}, (expected,), token=None)
    answer = bench.read("sys/locked-users")
    assert answer.json["data"]["total"] == 2 and len(answer.body) < 2000
    bench.write("auth/invented/login/ann", {"password": "wrong"}, (400,), token=None)
    bench.write(f"sys/locked-users/{bench.read('sys/auth/invented').json['data']['accessor']}/unlock/ANN", {})
    assert bench.read("sys/locked-users").json["data"]["total"] == 2


def test_uses_count_without_a_policy(bench):
    policy = 'path "secret/*" { capabilities = ["read", "list"] }'
    for path, body in [("sys/internal/ui/search", {"query": "a"}), ("sys/policies/check", {"policy": "x"})]:
        token = bench.token(policy, num_uses=1)
        # `kv get` asks this first.
        assert bench.read("sys/internal/ui/mounts/secret", token=token).status == 200
        bench.write(path, body, (200,), token=token)
        bench.write(path, body, (403,), token=token)
