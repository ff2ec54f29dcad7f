"""The routes that tell about many secrets at once tell only what the caller could ask the engine for."""

POLICY = """
path "secret/metadata/*" { capabilities = ["list"] }
path "secret/data/app/prod/db" { capabilities = ["read"] }
path "secret/metadata/app/prod/mail" { capabilities = ["read"] }
"""


def add_secrets(bench):
    for path in ("app/prod/db", "app/prod/mail", "app/test/db"):
        bench.write("secret/data/" + path, {"data": {"Password": "hunter2", "user": "ann"}})


def test_the_search_finds_words_in_any_order_and_readable_fields(bench):
    add_secrets(bench)
    bench.write("sys/mounts/plain", {"type": "kv"})
    bench.write("plain/prod", {"password": "hunter2"})

    def found(query, fields=False, **options):
        return bench.write("sys/internal/ui/search", {"query": query, "fields": fields}, **options).json["data"]

    assert found("PROD  app") == {"keys": ["secret/app/prod/"], "complete": True}
    assert found("db prod")["keys"] == ["secret/app/prod/db"]
    assert found("passw prod")["keys"] == found("hunter2", True)["keys"] == []
    assert found("passw prod", True)["fields"] == {
        "plain/prod": ["password"],
        "secret/app/prod/db": ["Password"],
        "secret/app/prod/mail": ["Password"],
    }
    assert found("passw", True, token=bench.token(POLICY)) == {
        "keys": ["secret/app/prod/db"],
        "fields": {"secret/app/prod/db": ["Password"]},
        "complete": True,
    }


def test_the_search_reaches_a_folder_below_those_that_the_caller_may_not_list(bench):
    add_secrets(bench)
    for path in ("secret/metadata/app/prod/*", "secret/+/app/prod/*", "secret/metadata/app/prod"):
        token = bench.token(f'path "{path}" {{ capabilities = ["list"] }}')
        found = bench.write("sys/internal/ui/search", {"query": "app db"}, token=token).json["data"]
        assert found["keys"] == ["secret/app/prod/db"], path


def test_summaries_need_the_right_to_read_the_metadata(bench):
    add_secrets(bench)
    bench.write("secret/metadata/app/prod/mail", {"custom_metadata": {"owner": "post"}})
    route = "sys/internal/ui/secret-summaries"
    body = {"path": "secret//app/prod", "names": ["db", "mail", "mail ", "absent"]}
    assert sorted(bench.write(route, body).json["data"]["key_info"]) == ["db", "mail"]
    found = bench.write(route, body, token=bench.token(POLICY)).json["data"]["key_info"]
    metadata = bench.read("secret/metadata/app/prod/mail").json["data"]
    assert list(found) == ["mail"]
    assert (found["mail"]["owner"], found["mail"]["created_time"]) == ("post", metadata["updated_time"])
    bench.write(route, body, (403,), token=None)
    for names in (["db/"], [".."], [""], ["db"] * 1001):
        bench.write(route, {**body, "names": names}, (400,))


def test_a_rule_for_the_top_folder_does_not_reveal_the_names_below_it(bench):
    add_secrets(bench)
    token = bench.token('path "secret/+/" { capabilities = ["list"] }')
    for path, status in {"metadata": 200, "metadata/app": 403, "ages": 403}.items():
        assert bench.root.request("LIST", "/v1/secret/" + path, token=token).status == status, path
