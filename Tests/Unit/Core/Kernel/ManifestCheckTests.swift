import AppRoleMethod
import EngineAPI
import JSONText
import KubernetesMethod
import Primitives
import Testing

@testable import Kernel

/// `sys/kubernetes/check`, as pipelines use it.
struct ManifestCheckTests {
  private let server: TestServer
  /// Of a pipeline that may ask about the role `web`.
  private let pipeline: String

  init() throws {
    server = try TestServer()
    try server.restart(engines: TestServer.engines + [Kubernetes.type, AppRole.type])
    server.enable("kv", "kv", options: #"{"version":"2"}"#)
    server.enable("old", "kv")
    for (path, type) in [("kubernetes", "kubernetes"), ("approle", "approle")] {
      #expect(server.send(.update, "sys/auth/\(path)", #"{"type":"\#(type)"}"#).status == 204)
    }
    let role = """
      {"bound_service_account_names": "cart", "bound_service_account_namespaces": "shop", "audience": "coffer", \
      "token_policies": "web"}
      """
    for name in ["web", "other"] { server.send(.update, "auth/kubernetes/role/\(name)", role) }
    try server.policy(
      "web",
      """
      path "kv/data/web/*" { capabilities = ["read"] }
      path "kv/data/web/private" { capabilities = ["deny"] }
      path "old/*" { capabilities = ["read"] }
      """)
    server.send(.update, "kv/data/web/config", #"{"data":{"password":"secret"}}"#)
    server.send(.update, "kv/data/hidden", #"{"data":{"a":"b"}}"#)
    server.send(.update, "old/a", #"{"a.b":"c"}"#)

    server.send(.update, "auth/approle/role/ci", #"{"kubernetes_check_roles":"Web","token_no_default_policy":true}"#)
    let roleID = server.send(.read, "auth/approle/role/ci/role-id").data["role_id"]?.stringValue ?? ""
    let secretID = server.send(.update, "auth/approle/role/ci/secret-id").data["secret_id"]?.stringValue ?? ""
    let login = server.send(
      .update, "auth/approle/login", #"{"role_id":"\#(roleID)","secret_id":"\#(secretID)"}"#, token: "")
    pipeline = try #require(login.json["auth"]?["client_token"]?.stringValue)
  }

  private func ask(
    role: String = "web", account: String = "cart", namespace: String = "shop", _ requests: String = "[]",
    token: String? = nil
  ) -> TestResponse {
    let body = """
      {"mount": "kubernetes", "role": "\(role)", "service_account_name": "\(account)", \
      "service_account_namespace": "\(namespace)", "requests": \(requests)}
      """
    return server.send(.update, "sys/kubernetes/check", body, token: token ?? pipeline)
  }

  @Test func tellsWhetherTheRoleAdmitsTheAccount() throws {
    #expect(ask().data["admitted"] == true)
    let other = ask(account: "x").data
    #expect(other["admitted"] == false)
    #expect(other["objection"] == #"bound_service_account_names of the role does not contain "x""#)
    #expect(ask(namespace: "x").data["admitted"] == false)
  }

  @Test func tellsNothingAboutAnAccountThatIsNotAdmitted() throws {
    let requests = #"[{"path": "kv/data/web/config", "fields": ["user"]}, {"path": "kv/data/hidden"}]"#
    #expect(ask(account: "x", requests).data["requests"] == [])
    #expect(ask(namespace: "x", requests).data["requests"] == [])
  }

  @Test func comparesTheAudienceWithoutNamingIt() throws {
    func ask(_ audiences: String) -> TestResponse {
      let body = """
        {"mount": "kubernetes", "role": "web", "service_account_name": "cart", "service_account_namespace": "shop", \
        "audiences": \(audiences)}
        """
      return server.send(.update, "sys/kubernetes/check", body, token: pipeline)
    }
    #expect(ask(#"["other", "coffer"]"#).data["admitted"] == true)
    #expect(ask(#"["other"]"#).data["objection"] == "the role requires another audience than other")
    #expect(ask("[]").data["admitted"] == true)
    #expect(ask("[]").data["needs_audience"] == true)
  }

  @Test func tellsWhetherSecretsAndFieldsExist() throws {
    let response = ask(
      """
      [{"path": "kv/data/web/config", "fields": ["password", "user"]}, {"path": "kv/data/web/none"},
       {"path": "kv/web/config", "template": true}, {"path": "old/a", "fields": ["a.b"]}]
      """)
    let requests = try #require(response.data["requests"]?.arrayValue)
    #expect(requests.map { $0["allowed"] } == [true, true, true, true])
    #expect(requests.map { $0["exists"] } == [true, false, true, true])
    #expect(requests.map { $0["missing_fields"] } == [["user"], [], [], []])
    #expect(requests[2]["path"] == "kv/data/web/config")
    #expect(!response.text.contains("secret\""))
  }

  @Test func namesTheMissingRuleAndNothingElse() throws {
    let response = ask(#"[{"path": "kv/data/hidden"}, {"path": "kv/data/absent"}, {"path": "kv/data/web/private"}]"#)
    let requests = try #require(response.data["requests"]?.arrayValue)
    #expect(requests.map { $0["allowed"] } == [false, false, false])
    // What exists there, the role may not know.
    #expect(requests.map { $0["exists"] } == [nil, nil, nil])
    #expect(requests[0]["missing_rule"] == #"path "kv/data/hidden" { capabilities = ["read"] }"#)
    #expect(requests[2]["missing_rule"] == "")
  }

  @Test func answersOnlyForTheRolesOfTheCaller() throws {
    #expect(ask(role: "other").status == 403)
    #expect(ask(role: "absent").status == 403)
    // The pipeline can read no role, policy or secret.
    for path in ["auth/kubernetes/role/web", "sys/policies/acl/web", "kv/data/web/config"] {
      #expect(server.send(.read, path, token: pipeline).status == 403)
    }
    let child = server.send(.update, "auth/token/create", #"{"policies":["default"]}"#).json["auth"]?["client_token"]
    #expect(ask(token: try #require(child?.stringValue)).status == 403)
    #expect(ask(role: "other", token: server.root).status == 200)
    #expect(ask(role: "absent", token: server.root).data["admitted"] == false)
    server.send(.update, "auth/approle/role/ci", #"{"kubernetes_check_roles":""}"#)
    #expect(ask().status == 403)
  }

  @Test func administratorsMayAskAboutAllRoles() throws {
    try server.policy("admin", #"path "sys/kubernetes/check" { capabilities = ["update", "sudo"] }"#)
    #expect(ask(role: "other", token: try server.token(["admin"])).status == 200)
    try server.policy("user", #"path "sys/kubernetes/check" { capabilities = ["update"] }"#)
    #expect(ask(role: "other", token: try server.token(["user"])).status == 403)
  }

  @Test func templatesOfPoliciesHaveTheValuesOfTheLogin() throws {
    let accounts = server.send(.read, "sys/auth").data["kubernetes/"]?["accessor"]?.stringValue ?? ""
    try server.policy(
      "web",
      "path \"kv/data/{{identity.entity.aliases.\(accounts).metadata.service_account_namespace}}/*\" "
        + #"{ capabilities = ["read"] }"#)
    let requests = ask(#"[{"path": "kv/data/shop/a"}, {"path": "kv/data/web/a"}]"#).data["requests"]?.arrayValue
    #expect(requests?.map { $0["allowed"] } == [true, false])
  }

  @Test func refusesBadQuestions() throws {
    for requests in ["1", "[1]", #"[{"path":""}]"#, #"[{"path":"a","operation":"delete"}]"#] {
      #expect(ask(requests).status == 400, "\(requests)")
    }
    #expect(
      server.send(.update, "auth/approle/role/ci", #"{"kubernetes_check_roles":"kubernetes/*"}"#).status == 400)
  }
}
