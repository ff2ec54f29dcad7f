"""What passes between a client, the server and a plugin that works: requests, responses and storage."""

import base64
import json

import pytest

from harness.client import Client

from .puppets import SECOND, error_of, holder

ALL_BYTES = bytes(range(256))
ELSEWHERE = "https://example.invalid/a"
PATCH = [("Content-Type", "application/merge-patch+json")]


@pytest.fixture(scope="module")
def engine(site, node):
    puppet = site.puppet(node)
    puppet.orders["setup"] = {"public": ["public/*", "rooms/+/door", "prefix*"], "sudo": ["guarded/*"]}
    passed = ["X-Passed", "Authorization"]
    return puppet.enable(config={"passthrough_request_headers": passed, "allowed_response_headers": ["X-Allowed"]})


@pytest.fixture(scope="module")
def neighbour(site, node):
    return site.puppet(node).enable()


def received(puppet, method, path, fields=None, headers=(), client=None):
    """The plugin's report of this request."""
    (client or puppet.root).request(method, f"{puppet.path}/{path}", fields, headers)
    return [each for each in puppet.reports if each["call"] != "rollback"][-1]


def respond(puppet, error="", headers=(), **response):
    return puppet.answer("POST", "respond", {"response": response or None, "error": error}, headers)


def encoded(value):
    return base64.b64encode(value).decode()


class TestRequests:
    @pytest.mark.parametrize(
        ("method", "path", "fields", "expected"),
        [
            ("GET", "a?one=1&two=2&two=3", None, ("read", "a", {"one": "1", "two": ["2", "3"]})),
            ("LIST", "a", None, ("list", "a/", {})),
            ("GET", "a/?list=true", None, ("list", "a/", {})),
            ("POST", "a%20b/%C3%A4", {}, ("update", "a b/ä", {})),
            ("PUT", "a", {"b": [1.5, None, {"ü": '"\n'}]}, ("update", "a", {"b": [1.5, None, {"ü": '"\n'}]})),
            ("PATCH", "a", {"b": None}, ("patch", "a", {"b": None})),
            ("DELETE", "a?b=c", None, ("delete", "a", {"b": "c"})),
        ],
    )
    def test_the_operation_path_and_data_arrive(self, engine, method, path, fields, expected):
        report = received(engine, method, path, fields, PATCH if method == "PATCH" else ())
        assert (report["operation"], report["path"], report["data"] or {}) == expected

    def test_the_mount_and_the_client_are_described(self, engine):
        mount = {"mount_point": f"{engine.path}/", "mount_type": engine.name}
        mount["mount_accessor"] = engine.mount_entry()["accessor"]
        assert (mount | {"display_name": "root", "address": "127.0.0.1"}).items() <= received(
            engine, "POST", "a"
        ).items()

    def test_help_comes_from_the_plugin(self, engine):
        assert engine.answer("GET", "?help=1").json["help"] == "The puppet does as it is told."

    def test_only_the_named_headers_pass(self, engine):
        assert received(engine, "GET", "a", headers=[("X-Passed", "1"), ("X-Other", "2")])["headers"] == {
            "X-Passed": ["1"]
        }

    @pytest.mark.parametrize("path", ["a", "public/a"])
    @pytest.mark.parametrize("header", ["X-Vault-Token", "Authorization"])
    def test_the_clients_token_does_not_arrive(self, node, engine, path, header):
        value = node.root if header == "X-Vault-Token" else f"Bearer {node.root}"
        assert node.root not in json.dumps(received(engine, "GET", path, None, [(header, value)], Client(node)))

    def test_each_mount_sees_another_hash_of_the_token(self, engine, neighbour):
        first, again, other = (received(each, "GET", "a")["token"] for each in (engine, engine, neighbour))
        assert first == again != other

    def test_a_large_request_and_response_pass(self, engine):
        data = {"texts": ["x" * 500_000] * 10}
        assert respond(engine, data=data).json["data"] == data

    def test_requests_run_at_the_same_time(self, engine, background):
        with engine.hanging("delete"):
            waiting = [background(engine.answer, "DELETE", f"together/{number}") for number in range(4)]
            for number in range(4):
                engine.await_call("delete", path=f"together/{number}")
        assert [each.result().status for each in waiting] == [200] * 4


class TestAccess:
    @pytest.mark.parametrize(
        ("path", "status"),
        [
            *(("public/a/b", 200), ("rooms/a/door", 200), ("prefix", 200), ("prefixed/a", 200)),
            *(("a", 403), ("publicity", 403), ("rooms/a/b/door", 403), ("rooms/a/doors", 403)),
        ],
    )
    def test_the_plugin_names_the_paths_without_a_token(self, node, engine, path, status):
        assert Client(node).answer("GET", f"{engine.path}/{path}").status == status

    @pytest.mark.parametrize(
        ("rule", "path", "status"), [("read", "a", 200), ("read", "guarded/a", 403), ("read sudo", "guarded/a", 200)]
    )
    def test_the_plugin_names_the_paths_that_need_sudo(self, root, engine, rule, path, status):
        assert holder(root, {f"{engine.path}/*": rule}).answer("GET", f"{engine.path}/{path}").status == status

    def test_a_denied_request_does_not_arrive(self, root, engine):
        holder(root, {"other/*": "read"}).is_refused("GET", f"{engine.path}/denied")
        assert engine.calls("read", path="denied") == []

    @pytest.mark.parametrize(
        ("exists", "rule", "status"),
        [(False, "create", 204), (False, "update", 403), (True, "create", 403), (True, "update", 204)],
    )
    def test_the_existence_check_decides_on_the_capability(self, root, engine, exists, rule, status):
        path = f"entries/{exists}-{rule}"
        if exists:
            engine.write(path, a="b")
        assert holder(root, {f"{engine.path}/*": rule}).answer("POST", f"{engine.path}/{path}", {}).status == status

    def test_the_existence_check_decides_on_the_operation(self, engine):
        assert [received(engine, "POST", "entries/twice", {})["operation"] for _ in range(2)] == ["create", "update"]

    def test_a_path_without_an_existence_check_needs_update(self, root, engine):
        holder(root, {f"{engine.path}/*": "create"}).is_refused("POST", f"{engine.path}/a", {})

    @pytest.mark.parametrize("operation", ["renew", "revoke", "rollback"])
    def test_no_client_causes_an_operation_of_the_server(self, puppet, operation):
        puppet.enable()
        forged = {"operation": operation, "secret": {"internal_data": {}}, "auth": {"internal_data": {}}}
        for path in ("forged", f"forged?operation={operation}", f"forged?{operation}=true", operation):
            for method in ("GET", "POST", operation.upper()):
                puppet.answer(method, path, forged, [("X-HTTP-Method-Override", operation.upper())])
        # The server's own rollback has no path.
        assert [each for each in puppet.calls(operation) if each["path"]] == []
        assert not any(each.get("secret") or each.get("auth") for each in puppet.reports)


class TestResponses:
    @pytest.mark.parametrize(
        ("error", "status"),
        [
            *(("plain", 500), ("internal", 500), ("status 418", 418), ("bad request", 400), ("invalid request", 400)),
            *(("permission denied", 403), ("unsupported path", 404), ("unsupported operation", 405)),
        ],
    )
    def test_an_error_has_its_status(self, engine, error, status):
        assert respond(engine, error).status == status

    def test_an_error_has_its_text(self, engine):
        assert "the puppet fails" in error_of(respond(engine, "plain"))

    def test_an_error_response_is_a_refusal(self, engine):
        answer = respond(engine, data={"error": "not today"})
        assert (answer.status, answer.json["errors"]) == (400, ["not today"])

    def test_an_error_decides_the_status_of_an_error_response(self, engine):
        assert respond(engine, "permission denied", data={"error": "not you"}).status == 403

    def test_a_field_named_error_beside_others_is_data(self, engine):
        assert respond(engine, data={"error": "none", "count": 1}).json["data"] == {"error": "none", "count": 1}

    @pytest.mark.parametrize(("method", "status"), [("GET", 404), ("LIST", 404), ("POST", 204), ("DELETE", 204)])
    def test_no_response(self, engine, method, status):
        assert engine.answer(method, "respond").status == status

    def test_an_empty_list_is_not_found(self, engine):
        assert engine.answer("LIST", "entries/nothing").status == 404

    def test_warnings_pass(self, engine):
        assert respond(engine, data={"a": 1}, warnings=["careful"]).json["warnings"] == ["careful"]

    def test_a_client_without_a_token_is_redirected(self, node, engine):
        answer = Client(node).answer("POST", f"{engine.path}/login", {"response": {"redirect": ELSEWHERE}})
        assert (answer.status, answer.headers["location"]) == (307, ELSEWHERE)

    def test_a_client_with_a_token_is_not_redirected(self, engine):
        assert "allowed_response_headers" in error_of(respond(engine, redirect=ELSEWHERE))

    def test_a_mount_can_allow_that(self, puppet):
        answer = respond(puppet.enable(config={"allowed_response_headers": ["Location"]}), redirect=ELSEWHERE)
        assert (answer.status, answer.headers["location"]) == (307, ELSEWHERE)

    @pytest.mark.parametrize(
        ("body", "expected"), [(encoded(ALL_BYTES), ALL_BYTES), ("no base64", b"no base64")], ids=["bytes", "text"]
    )
    def test_a_raw_response(self, engine, body, expected):
        answer = respond(engine, data={"http_status_code": 202, "http_content_type": "a/b", "http_raw_body": body})
        assert (answer.status, answer.headers["content-type"], answer.body) == (202, "a/b", expected)

    def test_only_the_named_headers_pass(self, engine):
        response = {"data": {"a": 1}, "headers": {"X-Allowed": ["1"], "X-Other": ["2"]}}
        headers = engine.answer("POST", "respond", {"response": response}).headers
        assert (headers.get("x-allowed"), headers.get("x-other")) == ("1", None)

    def test_they_also_pass_with_an_error(self, engine):
        response = {"headers": {"X-Allowed": ["1"], "X-Other": ["2"]}}
        answer = engine.answer("POST", "respond", {"response": response, "error": "status 418"})
        assert (answer.status, answer.headers.get("x-allowed"), answer.headers.get("x-other")) == (418, "1", None)

    def test_a_header_cannot_add_another(self, engine):
        response = {"data": {"a": 1}, "headers": {"X-Allowed": ["1\r\nX-Added: 2"]}}
        assert "x-added" not in engine.answer("POST", "respond", {"response": response}).headers

    @pytest.mark.parametrize("field", ["redirect", "http_content_type"])
    def test_no_other_field_can_add_a_header(self, node, engine, field):
        text = "a/b\r\nX-Added: 2"
        raw = {"data": {"http_status_code": 200, field: text, "http_raw_body": "a"}}
        fields = {"response": {field: text} if field == "redirect" else raw}
        assert "x-added" not in Client(node).answer("POST", f"{engine.path}/login", fields).headers

    @pytest.mark.parametrize("asker", ["client", "plugin"])
    def test_wrapping(self, root, engine, asker):
        wish = {"headers": [("X-Vault-Wrap-TTL", "90")]} if asker == "client" else {"wrap_info": {"ttl": 90 * SECOND}}
        response = respond(engine, data={"a": "b"}, **wish).json
        assert (response["data"], response["wrap_info"]["ttl"]) == (None, 90)
        assert root.write("sys/wrapping/unwrap", token=response["wrap_info"]["token"]) == {"a": "b"}


class TestStorage:
    @pytest.mark.parametrize("value", [ALL_BYTES, b""], ids=["all bytes", "empty"])
    def test_a_value_is_kept(self, engine, value):
        engine.write("storage", put="some/key", value=encoded(value))
        assert engine.write("storage", get="some/key") == {"key": "some/key", "value": encoded(value)}

    def test_a_missing_key_is_no_error(self, engine):
        assert engine.write("storage", get="missing") is None

    def test_a_list_is_sorted_and_has_folders(self, engine):
        for key in ("b", "a/x", "a", "a/y/z", "C"):
            engine.write(f"entries/listed/{key}", a="b")
        assert engine.answer("LIST", "entries/listed").json["data"]["keys"] == ["C", "a", "a/", "b"]

    def test_a_key_is_deleted(self, engine):
        engine.write("storage", put="doomed")
        engine.write("storage", delete="doomed")
        assert engine.write("storage", get="doomed") is None

    def test_deleting_a_missing_key_is_no_error(self, engine):
        assert engine.answer("POST", "storage", {"delete": "missing"}).status == 204

    def test_each_mount_has_its_own(self, engine, neighbour):
        engine.write("storage", put="mine")
        assert neighbour.write("storage", get="mine") is None

    @pytest.mark.parametrize("call", ["get", "put", "delete"])
    def test_no_key_leads_to_another_mount(self, engine, neighbour, call):
        key = f"../{neighbour.mount_entry()['uuid']}/initialized"
        assert engine.answer("POST", "storage", {call: key}).status >= 400

    def test_initialize_can_write(self, engine):
        assert engine.write("storage", get="initialized")["value"] == encoded(b"yes")

    def test_a_plugin_can_write_between_requests(self, engine):
        with engine.hanging("timer"):
            engine.write("later")
        engine.await_call("stored")
        assert engine.read("entries/later") == {"by": "timer"}

    def test_a_new_mount_at_the_same_path_is_empty(self, root, puppet):
        puppet.enable().write("entries/a", a="b")
        root.request("DELETE", puppet.mount_path)
        assert puppet.mount().answer("GET", "entries/a").status == 404


class TestSystemView:
    @staticmethod
    def ask(puppet, question, about=""):
        return puppet.write("system", question=question, about=about)["value"]

    def test_the_tuned_limits(self, root, neighbour):
        root.write(f"{neighbour.mount_path}/tune", default_lease_ttl=100, max_lease_ttl=5000)
        assert self.ask(neighbour, "ttls") == [100, 5000]

    def test_the_flags_are_off(self, engine):
        assert self.ask(engine, "flags") == [False] * 4

    def test_replication_is_disabled(self, engine):
        assert self.ask(engine, "replication") == 12288

    def test_the_environment_has_a_version(self, engine):
        assert self.ask(engine, "environment")["vault_version"][0].isdigit()

    def test_the_clusters_id(self, root, engine):
        assert self.ask(engine, "cluster") == root.request("GET", "sys/seal-status")["cluster_id"]

    def test_an_entity(self, root, engine):
        entity = root.write("identity/entity", name="grace", metadata={"team": "navy"})["id"]
        assert {"name": "grace", "metadata": {"team": "navy"}}.items() <= self.ask(engine, "entity", entity).items()

    def test_an_unknown_entity(self, engine):
        assert self.ask(engine, "entity", "unknown") is None

    def test_the_groups_of_an_entity(self, root, engine):
        entity = root.write("identity/entity", name="edsger")["id"]
        root.write("identity/group", name="authors", member_entity_ids=[entity])
        assert [group["name"] for group in self.ask(engine, "groups", entity)] == ["authors"]

    def test_a_password_from_a_policy(self, root, engine):
        root.write("sys/policies/password/digits", policy='length = 12\nrule "charset" { charset = "0123456789" }')
        password = self.ask(engine, "password", "digits")
        assert password.isdigit() and len(password) == 12

    def test_an_unknown_password_policy_is_an_error(self, engine):
        error_of(engine.answer("POST", "system", {"question": "password", "about": "unknown"}))

    def test_ending_a_rotation_job_succeeds(self, engine):
        assert self.ask(engine, "end rotation") is True

    def test_a_call_that_the_server_lacks_is_an_error(self, engine):
        error_of(engine.answer("POST", "system", {"question": "wrap"}))
