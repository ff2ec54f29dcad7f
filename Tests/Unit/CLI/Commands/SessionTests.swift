import JSONText
import Primitives
import Testing

@Suite struct SessionTests {
  let fixture = CommandFixture()

  private let created = """
    {"request_id":"r","lease_id":"","renewable":false,"lease_duration":0,"data":null,"wrap_info":null,"warnings":null,\
    "auth":{"client_token":"hvs.a","accessor":"acc","policies":["default","team"],"token_policies":["default","team"],\
    "metadata":{"app":"billing"},"lease_duration":3600,"renewable":true,"entity_id":"","token_type":"service",\
    "orphan":false,"mfa_requirement":null,"num_uses":0},"mount_type":"token"}
    """

  @Test func aLoginOpensOnlyWebPages() {
    fixture.on("PUT /v1/auth/oidc/oidc/auth_url", 200, #"{"data":{"auth_url":"file:///x.desktop"}}"#)
    #expect(fixture.run("login", "-method=oidc") == 2)
    #expect(fixture.errors.contains("not a web page: file:///x.desktop"))
  }

  @Test func aNewTokenIsShown() {
    fixture.on("POST /v1/auth/token/create", 200, created)
    #expect(fixture.run("token", "create", "-policy=team", "-ttl=1h", "-display-name=ci", "-metadata=app=billing") == 0)
    #expect(
      fixture.output == """
        Key                  Value
        ---                  -----
        token                hvs.a
        token_accessor       acc
        token_duration       1h
        token_renewable      true
        token_policies       ["default" "team"]
        identity_policies    []
        policies             ["default" "team"]
        token_meta_app       billing

        """)
    #expect(
      fixture.body(0) == """
        {"display_name":"ci","ttl":"1h0m0s","policies":["team"],"meta":{"app":"billing"},"renewable":true,\
        "type":"service"}
        """)
  }

  @Test func newTokenAsJSONKeepsTheFieldOrder() {
    fixture.on("POST /v1/auth/token/create/ci", 200, created)
    #expect(fixture.run("token", "create", "-role=ci", "-orphan", "-format=json") == 0)
    let names = fixture.output.split(separator: "\n").filter { $0.hasPrefix("    \"") && $0.contains(":") }
      .map { String($0.split(separator: "\"")[1]) }
    #expect(
      names == [
        "client_token", "accessor", "policies", "token_policies", "identity_policies", "metadata", "orphan",
        "entity_id", "lease_duration", "renewable", "mfa_requirement",
      ])
    #expect(fixture.body(0).contains(#""no_parent":true"#))
  }

  @Test func lookupRenewAndRevokeUseTheRightPaths() {
    let data = #"{"request_id":"r","data":{"id":"","policies":["default"],"ttl":3598,"meta":null,"entity_id":""}}"#
    fixture.on("GET /v1/auth/token/lookup-self", 200, data).on("POST /v1/auth/token/lookup", 200, data)
      .on("POST /v1/auth/token/lookup-accessor", 200, data)
    #expect(fixture.run("token", "lookup") == 0)
    #expect(fixture.output.contains("entity_id    n/a\n"))
    #expect(fixture.output.contains("meta         <nil>\n"))
    #expect(fixture.output.contains("ttl          59m58s\n"))
    #expect(fixture.run("token", "lookup", "hvs.a") == 0)
    #expect(fixture.body(1) == #"{"token":"hvs.a"}"#)
    #expect(fixture.run("token", "lookup", "-accessor", "acc") == 0)
    fixture.on("PUT /v1/auth/token/renew-self", 200, created).on("PUT /v1/auth/token/renew", 200, created)
    #expect(fixture.run("token", "renew") == 0)
    #expect(fixture.run("token", "renew", "-increment=30m", "hvs.a") == 0)
    #expect(fixture.body(4) == #"{"increment":1800,"token":"hvs.a"}"#)
    fixture.on("PUT /v1/auth/token/revoke", 204).on("POST /v1/auth/token/revoke-accessor", 204)
      .on("PUT /v1/auth/token/revoke-self", 204).on("PUT /v1/auth/token/revoke-orphan", 204)
    for words in [["hvs.a"], ["-accessor", "acc"], ["-self"], ["-mode=orphan", "hvs.a"]] {
      let status =
        words.count == 1 ? fixture.run("token", "revoke", words[0]) : fixture.run("token", "revoke", words[0], words[1])
      #expect(status == 0)
      #expect(fixture.output == "Success! Revoked token (if it existed)\n")
    }
    #expect(fixture.run("token", "revoke") == 1)
    #expect(fixture.responses.isEmpty)
  }

  @Test func capabilitiesAreSorted() {
    fixture.on("POST /v1/sys/capabilities-self", 200, #"{"data":{"capabilities":["update","create"]}}"#)
      .on("POST /v1/sys/capabilities", 200, #"{"data":{"a/b":["deny"]}}"#)
    #expect(fixture.run("token", "capabilities", "a/b") == 0)
    #expect(fixture.output == "create, update\n")
    #expect(fixture.run("token", "capabilities", "hvs.a", "a/b") == 0)
    #expect(fixture.output == "deny\n")
    #expect(fixture.body(1) == #"{"paths":["a/b"],"token":"hvs.a"}"#)
  }

  @Test(arguments: [["-"], ["token=-"], ["token=@/token"], []])
  func aTokenFromAFileMayHaveAByteOrderMark(_ words: [String]) {
    fixture.on("GET /v1/auth/token/lookup-self", 200, #"{"data":{"id":"hvs.b"}}"#)
    fixture.input = "\u{FEFF}hvs.b\r\n"
    fixture.lines = ["\u{FEFF}hvs.b"]
    fixture.files["/token"] = Array(fixture.input.utf8)
    #expect(fixture.runAll(["login", "-no-store"] + words) == 0)
    #expect(fixture.header("X-Vault-Token") == "hvs.b")
  }

  @Test func aSecretIDFromAFileMayHaveAByteOrderMark() {
    fixture.on("PUT /v1/auth/approle/login", 200, created)
    fixture.input = "\u{FEFF}s"
    #expect(fixture.run("login", "-no-store", "-method=approle", "role_id=r", "secret_id=-") == 0)
    #expect(fixture.body(0) == #"{"role_id":"r","secret_id":"s"}"#)
  }

  @Test func loginWithATokenStoresIt() {
    fixture.variables["VAULT_TOKEN"] = nil
    fixture.on(
      "GET /v1/auth/token/lookup-self", 200,
      #"{"data":{"id":"root","accessor":"acc","policies":["root"],"ttl":0,"renewable":false,"meta":null}}"#)
    fixture.input = "root\n"
    #expect(fixture.run("login", "-") == 0)
    #expect(fixture.files["/home/mona/.vault-token"] == Array("root".utf8))
    #expect(fixture.modes["/home/mona/.vault-token"] == 0o600)
    #expect(fixture.header("X-Vault-Token") == "root")
    #expect(
      fixture.output.hasSuffix(
        """
        Key                  Value
        ---                  -----
        token                root
        token_accessor       acc
        token_duration       ∞
        token_renewable      false
        token_policies       ["root"]
        identity_policies    []
        policies             ["root"]

        """))
    #expect(fixture.run("print", "token") == 0)
    #expect(fixture.output == "root\n")
  }

  @Test func invalidTokensAreNotStored() {
    fixture.on("GET /v1/auth/token/lookup-self", 403, refusal("permission denied"))
    #expect(fixture.run("login", "wrong") == 2)
    #expect(fixture.errors.hasPrefix("Error authenticating: error looking up token: Error making API request.\n"))
    #expect(fixture.files.isEmpty)
  }

  @Test func loginWithAWSSignsARequestForTheServer() throws {
    fixture.on("PUT /v1/auth/aws/login", 200, created)
    fixture.variables["AWS_EC2_METADATA_DISABLED"] = "true"
    let words = ["login", "-no-store", "-method=aws", "role=web", "header_value=vault.test"]
    #expect(fixture.runAll(words) != 0)
    let keys = ["aws_access_key_id=AK", "aws_secret_access_key=hidden", "aws_security_token=t", "region=eu-central-1"]
    #expect(fixture.runAll(words + keys) == 0)
    let body = try JSONParser.parse(fixture.body(0))
    func decoded(_ name: String) throws -> String {
      String(decoding: try Base64.decode(try #require(body[name]?.stringValue)), as: UTF8.self)
    }
    #expect(try decoded("iam_request_url") == "https://sts.eu-central-1.amazonaws.com/")
    let headers = try decoded("iam_request_headers")
    #expect(headers.contains("x-vault-aws-iam-server-id") && headers.contains("Credential=AK/"))
    #expect(!fixture.body(0).contains("hidden") && !headers.contains("hidden"))
  }

  @Test func loginWithAWSUsesTheSharedFiles() throws {
    fixture.on("PUT /v1/auth/aws/login", 200, created)
    fixture.variables["AWS_SHARED_CREDENTIALS_FILE"] = "/aws"
    fixture.files["/aws"] = Array(
      "[default]\naws_access_key_id=FILE\naws_secret_access_key=s\nregion=eusc-de-east-1".utf8)
    #expect(fixture.run("login", "-no-store", "-method=aws", "region=auto") == 0)
    let body = try JSONParser.parse(fixture.body(0))
    let texts = try ["iam_request_url", "iam_request_headers"].map {
      String(decoding: try Base64.decode(body[$0]?.stringValue ?? ""), as: UTF8.self)
    }
    #expect(texts[0] == "https://sts.eusc-de-east-1.amazonaws.eu/" && texts[1].contains("Credential=FILE/"))
  }

  @Test func loginWithAMethodPostsToItsMount() {
    fixture.on("PUT /v1/auth/people/login/mona", 200, created)
    #expect(
      fixture.run("login", "-method=userpass", "-path=people", "-token-only", "username=mona", "password=pw1") == 0)
    #expect(fixture.output == "hvs.a")
    #expect(fixture.body(0) == #"{"password":"pw1"}"#)
    #expect(fixture.header("X-Vault-Token") == nil)
    #expect(fixture.files.isEmpty)
  }

  @Test func promptsForThePasswordAndWarnsAboutTheVariable() {
    fixture.lines = ["pw2"]
    fixture.on("PUT /v1/auth/userpass/login/mona", 200, created)
    #expect(fixture.run("login", "-method=userpass", "-no-print", "username=mona") == 0)
    #expect(fixture.body(0) == #"{"password":"pw2"}"#)
    #expect(fixture.output == "")
    #expect(fixture.errors.contains("VAULT_TOKEN"))
  }

  @Test func unknownMethodsAreLocalErrors() {
    #expect(fixture.run("login", "-method=nosuch") == 1)
    #expect(fixture.errors.split(separator: "\n").filter { $0.contains("nosuch") }.count == 1)
  }

  @Test func storesTheTokenWithAHelper() {
    var kept = ""
    fixture.variables["VAULT_TOKEN"] = nil
    fixture.files["/home/mona/.vault"] = Array("token_helper = \"~/bin/keep\"\n".utf8)
    fixture.programs["/home/mona/bin/keep"] = { argument, input in
      if argument == "store" { kept = input }
      return argument == "get" ? kept + "\n" : ""
    }
    #expect(fixture.run("login", "-token-only", "hvs.x") == 0)
    #expect(kept == "")
    fixture.on("GET /v1/auth/token/lookup-self", 200, #"{"data":{"policies":["root"]}}"#)
    #expect(fixture.run("login", "-no-print", "hvs.x") == 0)
    #expect(kept == "hvs.x")
    fixture.on("GET /v1/x", 200, #"{"data":{"a":1}}"#)
    #expect(fixture.run("read", "x") == 0)
    #expect(fixture.header("X-Vault-Token", of: 1) == "hvs.x")
  }

  @Test func promptsForTheSecondFactor() {
    fixture.variables["VAULT_TOKEN"] = nil
    fixture.isTerminal = true
    fixture.lines = ["123456"]
    fixture.on(
      "PUT /v1/auth/userpass/login/mona", 200,
      #"""
      {"request_id":"r","auth":{"client_token":"","mfa_requirement":{"mfa_request_id":"q",
      "mfa_constraints":{"c":{"any":[{"type":"totp","id":"m","uses_passcode":true}]}}}}}
      """#
    ).on("POST /v1/sys/mfa/validate", 200, created)
    #expect(fixture.run("login", "-method=userpass", "-field=token", "username=mona", "password=p") == 0)
    #expect(fixture.body(1) == #"{"mfa_request_id":"q","mfa_payload":{"m":["123456"]}}"#)
    #expect(fixture.output == "hvs.a\n")
  }

  private static let unfinished = #"""
    {"request_id":"r","auth":{"client_token":"","mfa_requirement":{"mfa_request_id":"q","mfa_constraints":{"c":{"any":[
    {"type":"totp","id":"m","uses_passcode":true,"name":"phone"}]}}}}}
    """#

  @Test func writePromptsForTheSecondFactor() {
    fixture.isTerminal = true
    fixture.lines = ["123456"]
    fixture.on("PUT /v1/auth/userpass/login/mona", 200, Self.unfinished).on("POST /v1/sys/mfa/validate", 200, created)
    #expect(fixture.run("write", "-field=token", "auth/userpass/login/mona", "password=p") == 0)
    #expect(fixture.body(1) == #"{"mfa_request_id":"q","mfa_payload":{"m":["123456"]}}"#)
    #expect(fixture.output == "hvs.a\n")
  }

  @Test func explainsTheSecondFactorWithoutATerminal() {
    let rows = """
      Key                                   Value
      ---                                   -----
      mfa_request_id                        q
      mfa_constraint_c_totp_id              m
      mfa_constraint_c_totp_uses_passcode    true
      mfa_constraint_c_totp_name            phone
      """.split(separator: "\n").map { $0.split(separator: " ") }
    for words in [["write", "auth/userpass/login/mona"], ["login", "-method=userpass", "username=mona"]] {
      fixture.isTerminal = words[0] == "login"
      fixture.on("PUT /v1/auth/userpass/login/mona", 200, Self.unfinished)
      #expect(
        fixture.run(words[0], "-non-interactive", words[1], words.count > 2 ? words[2] : "a=b", "password=p") == 0)
      #expect(fixture.output.split(separator: "\n").map { $0.split(separator: " ") } == rows, "\(fixture.output)")
      #expect(fixture.errors.contains("A second factor is required"))
      #expect(fixture.files["/home/mona/.vault-token"] == nil)
    }
  }
}
