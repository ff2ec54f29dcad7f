import JSONText
import Testing

@Suite struct ConfigurationCommandTests {
  let fixture = CommandFixture()
  private let policy = "path \"a\" { capabilities = [\"read\"] }\n"

  private func onPolicies(_ text: String) {
    let data = JSONText(["request_id": "r", "data": ["policy": .string(text)]] as JSONObject).string
    fixture.on("GET /v1/sys/policies/acl?list=true", 200, #"{"request_id":"r","data":{"keys":["team"]}}"#)
      .on("GET /v1/sys/policies/acl/team", 200, data)
  }

  @Test func plansFoldersOfPolicies() {
    fixture.files["policies/team.hcl"] = Array(policy.utf8)
    onPolicies(policy)
    #expect(fixture.run("config", "plan", "policies") == 0, "\(fixture.errors)")
    #expect(fixture.output == "No changes.\n")
    onPolicies("path \"b\" {}")
    #expect(fixture.run("config", "plan", "policies/") == 0, "\(fixture.errors)")
    #expect(fixture.output.contains("~ policy \"team\"\n"))
    #expect(fixture.output.hasSuffix("Plan: 0 to create, 1 to change, 0 to delete.\n"))
    #expect(fixture.requests.allSatisfy { $0.method == "GET" || $0.url.hasSuffix("/v1/sys/policies/preview") })
  }

  /// A pipeline must be able to tell a difference from a server that it cannot reach.
  @Test func driftHasItsOwnStatus() {
    fixture.files["policies/team.hcl"] = Array(policy.utf8)
    onPolicies("path \"b\" {}")
    #expect(fixture.run("config", "drift", "policies") == 2)
    #expect(fixture.run("config", "drift", "policies") == 1)
    #expect(fixture.errors.contains("connection refused"))
  }

  /// An object that seems absent would be written again, with a password that was rotated since.
  @Test(arguments: [
    (404, "404 page not found"), (404, ""), (404, #"{"message":"no route"}"#), (404, #"{"errors":["not found"]}"#),
    (200, #"{"status":"ok"}"#), (200, ""), (400, #"{"errors":["a"]}"#), (500, #"{"errors":["disk"]}"#),
  ])
  func writesNothingAfterAnAnswerThatProvesNoAbsence(status: Int, body: String) {
    fixture.variables["VAULT_MAX_RETRIES"] = "0"
    fixture.onOthers(status, body)
    let method = #"auth_method "k" { type = "kubernetes" }"# + "\n"
    for object in [#"kubernetes_config "k" { kubernetes_host = "https://a" }"#, #"kubernetes_role "k" "a" {}"#] {
      fixture.files["a/x.hcl"] = Array((method + object).utf8)
      fixture.on("GET /v1/sys/auth", 200, #"{"request_id":"r","data":{"k/":{"type":"kubernetes"}}}"#)
      #expect(fixture.run("config", "apply", "a") == 2)
      #expect(fixture.errors.contains("Error reading the server's configuration"), "\(fixture.errors)")
    }
    #expect(fixture.requests.allSatisfy { $0.method == "GET" })
  }

  @Test(arguments: [(200, ""), (204, ""), (200, #"{"status":"ok"}"#), (200, #"{"data":{}}"#)])
  func aWriteThatOnlyAProxyHasAnsweredFails(status: Int, body: String) {
    fixture.files["a/team.hcl"] = Array(policy.utf8)
    onPolicies("path \"b\" {}")
    fixture.on("POST /v1/sys/policies/acl/team", status, body)
    onPolicies("path \"b\" {}")
    #expect(fixture.run("config", "apply", "a") == 2)
    #expect(fixture.errors.contains("the proxies before"), "\(fixture.errors)")
    #expect(!fixture.output.contains("Success"))
  }

  @Test func aSecondReadConfirmsAWriteWithoutContent() {
    fixture.files["a/team.hcl"] = Array(policy.utf8)
    onPolicies("path \"b\" {}")
    fixture.on("POST /v1/sys/policies/acl/team", 204)
    onPolicies(policy)
    #expect(fixture.run("config", "apply", "a") == 0, "\(fixture.errors)")
    #expect(fixture.responses.isEmpty && fixture.output.hasSuffix("Success! Made all changes.\n"))
  }

  @Test func logsInAsAServiceAccountAndRevokesTheToken() {
    fixture.files["a/team.hcl"] = Array(policy.utf8)
    fixture.files["token"] = Array("a.b.c\n".utf8)
    fixture.on("PUT /v1/auth/lab/login", 200, #"{"request_id":"r","auth":{"client_token":"short"}}"#)
    onPolicies(policy)
    fixture.on("PUT /v1/auth/token/revoke-self", 204)
    #expect(fixture.run("config", "apply", "-role=git", "-mount=lab", "-token-file=token", "a") == 0)
    #expect(fixture.body(0) == #"{"role":"git","jwt":"a.b.c"}"#)
    #expect((0..<4).map { fixture.header("X-Vault-Token", of: $0) } == [nil, "short", "short", "short"])
    #expect(fixture.responses.isEmpty)
  }

  @Test(arguments: ["-configmap=a", "-interval=1m", "-metrics-address=:1", "-token-file=a", "-mount=a"])
  func refusesFlagsWithoutEffect(flag: String) {
    fixture.files["a/team.hcl"] = Array(policy.utf8)
    #expect(fixture.run("config", "apply", flag, "a") == 1)
    #expect(fixture.errors.contains(" need") && fixture.requests.isEmpty, "\(fixture.errors)")
  }

  @Test func errorsInFilesSendNoRequest() {
    fixture.files["a/x.hcl"] = Array("mount \"kv\" { tpye = \"kv\" }".utf8)
    #expect(fixture.run("config", "apply", "a") == 1)
    #expect(fixture.errors.contains("a/x.hcl:1: mount has no field \"tpye\""))
    #expect(fixture.run("config", "apply", "b") == 1)
    #expect(fixture.errors.contains("no .hcl files"))
    #expect(fixture.requests.isEmpty)
  }

  @Test func makesNoChangeIfTheServerHasNoSuchType() {
    fixture.files["a/x.hcl"] = Array("mount \"a\" { type = \"kv\" }\nmount \"b\" { type = \"nope\" }".utf8)
    fixture.on("GET /v1/sys/mounts", 200, #"{"request_id":"r","data":{}}"#)
      .on("GET /v1/sys/plugins/catalog", 200, #"{"request_id":"r","data":{"secret":["kv"]}}"#)
    #expect(fixture.run("config", "apply", "a") == 1)
    #expect(fixture.output.contains("! the server has no type \"nope\""))
    #expect(fixture.errors.contains("Nothing was changed"))
    #expect(fixture.requests.allSatisfy { $0.method == "GET" })
  }

  /// Otherwise the login in an emergency would give a token without rights.
  @Test(arguments: [false, true]) func prunesPoliciesOfEmergencyAccessesOnlyIfNamed(isNamed: Bool) {
    fixture.files["a/team.hcl"] = Array(policy.utf8)
    let text = JSONText(["request_id": "r", "data": ["policy": .string(policy)]] as JSONObject).string
    fixture.onOthers(200, #"{"request_id":"r","data":{}}"#)
    fixture.on("GET /v1/sys/policies/acl?list=true", 200, #"{"request_id":"r","data":{"keys":["old","ops","team"]}}"#)
    for name in ["old", "ops", "team"] { fixture.on("GET /v1/sys/policies/acl/\(name)", 200, text) }
    fixture.on("GET /v1/sys/emergency-access?list=true", 200, #"{"request_id":"r","data":{"keys":["oncall"]}}"#)
      .on("GET /v1/sys/emergency-access/oncall", 200, #"{"request_id":"r","data":{"policies":["ops"]}}"#)
      .on("DELETE /v1/sys/policies/acl/\(isNamed ? "ops" : "old")", 204)
      .on("DELETE /v1/sys/policies/acl/old", 204)
    let flags = isNamed ? ["-allow-destroy=sys/policies/acl/ops"] : []
    #expect(fixture.runAll(["config", "apply", "-prune"] + flags + ["a"]) == 0, "\(fixture.errors)")
    #expect(fixture.requests.count { $0.method == "DELETE" } == (isNamed ? 2 : 1))
    #expect(fixture.errors.contains("Kept policy \"ops\", because the emergency access oncall needs it") != isNamed)
  }

  @Test func aDeletionThatOnlyAProxyHasAnsweredFailsAndStaysInTheRecord() {
    fixture.files["a/team.hcl"] = Array(policy.utf8)
    let text = JSONText(["request_id": "r", "data": ["policy": .string(policy)]] as JSONObject).string
    fixture.onOthers(200, #"{"request_id":"r","data":{}}"#)
    onPolicies(policy)
    fixture.on("GET /v1/sys/config/owners/git", 200, #"{"request_id":"r","data":{"removed":["sys/policies/acl/old"]}}"#)
      .on("GET /v1/sys/policies/acl/old", 200, text).on("DELETE /v1/sys/policies/acl/old", 204)
      .on("GET /v1/sys/policies/acl/old", 200, text)
    #expect(fixture.run("config", "apply", "-owner=git", "a") == 2)
    #expect(fixture.errors.contains("had no effect") && !fixture.output.contains("Success"), "\(fixture.errors)")
    let writes = fixture.requests.indices.filter { fixture.requests[$0].method == "POST" }
    #expect(writes.map { fixture.body($0).contains(#""removed":["sys/policies/acl/old"]"#) } == [true])
  }

  @Test func printsAllRulesThatACommandNeeds() {
    fixture.files["a/x.hcl"] = Array(
      """
      auth_method "jwt" { type = "jwt" }
      jwt_role "jwt" "ci" { role_type = "jwt" }
      userpass_user "people" "ann" { password = "${kv.ops/users#ann}" }
      """.utf8)
    fixture.files["a/team.hcl"] = Array(policy.utf8)
    func rules(_ words: String...) -> [String] {
      #expect(fixture.runAll(["config"] + words + ["-output-policy", "a"]) == 0, "\(fixture.errors)")
      return fixture.output.replacing("{\n  capabilities = ", with: "").replacing("\n}", with: "").split(
        separator: "\n"
      ).map(String.init).sorted()
    }
    #expect(
      rules("plan") == [
        #"path "auth/jwt/role/*" ["read", "list"]"#, #"path "auth/people/users/*" ["read", "list"]"#,
        #"path "sys/auth" ["read"]"#, #"path "sys/plugins/catalog" ["read"]"#,
        #"path "sys/policies/acl/*" ["read", "list"]"#,
      ])
    #expect(
      rules("apply") == [
        #"path "auth/jwt/role/*" ["create", "read", "update", "list"]"#,
        #"path "auth/people/users/*" ["create", "read", "update", "list"]"#, #"path "ops/data/users" ["read"]"#,
        #"path "sys/auth" ["read"]"#, #"path "sys/auth/*" ["create", "update", "sudo"]"#,
        #"path "sys/plugins/catalog" ["read"]"#,
        #"path "sys/policies/acl/*" ["create", "read", "update", "list"]"#,
      ])
    let pruning = rules("apply", "-prune")
    #expect(pruning.contains(#"path "auth/+/role/*" ["create", "read", "update", "delete", "list"]"#))
    #expect(pruning.contains(#"path "sys/emergency-access" ["list", "sudo"]"#))
    #expect(fixture.requests.isEmpty)
  }

  @Test func warnsAboutObjectsOfOpenTofu() {
    fixture.files["a/team.hcl"] = Array(policy.utf8)
    fixture.files["a/terraform.tfstate"] = Array(
      """
      {"version": 4, "resources": [
        {"mode": "managed", "type": "vault_policy", "instances": [{"attributes": {"id": "team", "policy": "x"}}]}
      ]}
      """.utf8)
    onPolicies(policy)
    #expect(fixture.run("config", "plan", "a") == 0)
    #expect(fixture.errors.contains("policy \"team\" is also managed by OpenTofu, see a/terraform.tfstate"))
    #expect(fixture.output == "No changes.\n")
  }

  @Test func exportsIntoEmptyFoldersOnly() {
    fixture.files["out/old.hcl"] = []
    #expect(fixture.run("config", "export", "out") == 1)
    #expect(fixture.run("config", "export", "-format=yaml", "new") == 1)
    #expect(fixture.requests.isEmpty)
  }
}
