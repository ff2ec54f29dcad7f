import EngineFixture
import FolderFixture
import Glibc
import HTTPClientAPI
import JSONText
import Primitives
import SecretMemory
import Testing

@testable import Agent

/// The whole agent with a scripted server.
@Suite struct AgentTests {
  private let folder = TemporaryFolder()
  private let server = ScriptedServer([
    "GET /v1/auth/token/lookup-self": { _ in .json(#"{"data":{"ttl":3600,"renewable":true}}"#) },
    "GET /v1/sys/internal/ui/mounts/secret/shop": { _ in
      .json(#"{"data":{"path":"secret/","type":"kv","options":{"version":"2"}}}"#)
    },
    "GET /v1/secret/data/shop": { request in
      guard request.header("X-Vault-Token") == "t" else { return .json(#"{"errors":["denied"]}"#, status: 403) }
      return .json(#"{"data":{"data":{"user":"ada"},"metadata":{"version":1}}}"#)
    },
  ])

  private func run(_ stanzas: String, _ variables: StringMap<String> = [:], method: String = "") throws -> Int32 {
    folder.write("token-in", "t\n")
    let settings = try configuration(
      """
      exit_after_auth = true
      vault { retry { num_retries = -1 } }
      template_config { exit_on_retry_failure = true }
      auto_auth {
        method "token_file" {
          config = { token_file_path = "\(folder["token-in"])" }
          \(method)
        }
      }
      \(stanzas)
      """)
    return Agent(settings, try server.environment(variables)).run()
  }

  private func template(_ text: String, _ name: String = "out") -> String {
    "template { contents = \"\(text)\", destination = \"\(folder[name])\" }\n"
  }

  @Test func writesATemplateWithASecret() throws {
    let status = try run(template(#"{{ with secret \"secret/shop\" }}user={{ .Data.data.user }}{{ end }}"#))
    #expect(status == 0)
    #expect(folder.read("out") == "user=ada")
    #expect(folder.mode("out") == 0o644)
  }

  @Test func aMissingSecretLeavesTheOldFile() throws {
    folder.write("out", "before")
    let status = try run(template(#"{{ with secret \"secret/none\" }}x{{ else }}y{{ end }}"#))
    #expect(status == 1)
    #expect(folder.read("out") == "before")
  }

  @Test(arguments: [
    ".nope", ".nope.deeper", #"index . \"nope\""#, ".nope | urlquery", #"printf \"%s:%s\" .user .nope | base64Encode"#,
    "$url := print .user .nope }}{{ $url", ".nope | sprig_quote", "sprig_squote .nope",
  ])
  func aMissingFieldLeavesTheOldFile(action: String) throws {
    folder.write("out", "before")
    let text = #"{{ with secret \"secret/shop\" }}{{ with .Data.data }}{{ \#(action) }}{{ end }}{{ end }}"#
    #expect(try run(template(text)) == 1)
    #expect(folder.read("out") == "before")
  }

  @Test(arguments: [
    "{{ if .nope }}{{ .nope }}{{ else }}{{ .user }}{{ end }}", "{{ or .nope .user }}", "{{ $x := .nope }}{{ .user }}",
    #"{{ if eq (print .nope) \"<nil>\" }}{{ .user }}{{ end }}"#,
  ])
  func aTemplateCanTestAnOptionalField(body: String) throws {
    #expect(
      try run(template(#"{{ with secret \"secret/shop\" }}{{ with .Data.data }}\#(body){{ end }}{{ end }}"#)) == 0)
    #expect(folder.read("out") == "ada")
  }

  @Test func aTemplateCanAskForNoValue() throws {
    let stanza = template(#"{{ with secret \"secret/shop\" }}{{ .Data.data.nope }}{{ end }}"#)
    #expect(try run(stanza.replacing("template {", with: "template { error_on_missing_key = false,")) == 0)
    #expect(folder.read("out") == "<no value>")
  }

  @Test func aMissingValueIsNamedWithItsCure() throws {
    folder.write("problems", "")
    let variables: StringMap<String> = [ProblemFile.variable: folder["problems"]]
    #expect(try run(template(#"{{ with secret \"secret/shop\" }}{{ .Data.user }}{{ end }}"#), variables) == 1)
    let problem = folder.read("problems") ?? ""
    #expect(problem.contains("<no value> for .Data.user") && problem.hasSuffix("write .Data.data.user\n"))
    #expect(!problem.contains("ada"))
  }

  @Test func equalArgumentsShareOneWrite() throws {
    server["PUT /v1/pki/issue/web"] = { .json(JSONText(["data": $0.json] as JSONObject).string) }
    let texts = [#"\"cn=a\" \"ttl=1h\""#, #"\"ttl=2h\" \"\" \" ttl =1h\" \"cn = a\""#]
    let templates = texts.enumerated().map {
      template(#"{{ with secret \"pki/issue/web\" \#($1) }}{{ toJSON .Data }}{{ end }}"#, "out\($0)")
    }
    #expect(try run(templates.joined()) == 0)
    #expect(server.count("PUT /v1/pki/issue/web") == 1)
    #expect(folder.read("out1") == #"{"cn":"a","ttl":"1h"}"#)
  }

  @Test func anEmptyArgumentMakesAWrite() throws {
    server["PUT /v1/auth/approle/role/ci/secret-id"] = { _ in .json(#"{"data":{"secret_id":"s"}}"#) }
    let text = #"{{ with secret \"auth/approle/role/ci/secret-id\" \"\" }}{{ .Data.secret_id }}{{ end }}"#
    #expect(try run(template(text)) == 0)
    #expect(folder.read("out") == "s")
  }

  @Test(arguments: ["GET /v1/sys/internal/ui/mounts/secret/shop", "GET /v1/secret/metadata/shop"], [200, 302, 404])
  func aProxysAnswerEmptiesNoList(request: String, status: Int) throws {
    for body in ["", "<html>Not Found</html>", #"{"message":"no route"}"#] {
      folder.write("out", "before")
      server[request] = { _ in .json(body, status: status) }
      #expect(try run(template(#"{{ secrets \"secret/shop\" }}"#)) == 1)
      #expect(folder.read("out") == "before")
    }
  }

  @Test func theServersOwnAnswerIsAnEmptyList() throws {
    #expect(try run(template(#"{{ secrets \"secret/shop\" }}"#)) == 0)
    #expect(folder.read("out") == "[]")
  }

  @Test func secretsComeFromTheNamespaceOfTheLogin() throws {
    server["GET /v1/a"] = { .json(#"{"data":{"in":"\#($0.header("X-Vault-Namespace") ?? "")"}}"#) }
    let text = #"{{ with secret \"a\" }}{{ .Data.in }}{{ end }}"#
    #expect(try run(template(text), method: #"namespace = "shop""#) == 0)
    #expect(folder.read("out") == "shop")
  }

  @Test(arguments: ["command_timeout = 0", #"exec { timeout = "0s" }"#])
  func aCommandWithoutALimitRunsOn(setting: String) throws {
    try #require(mkfifo(folder["pipe"], 0o600) == 0)
    let pipe = open(folder["pipe"], O_RDWR | O_CLOEXEC)
    defer { close(pipe) }
    let stanza = """
      template {
        contents = "x", destination = "\(folder["out"])", command = "sleep 0.1; echo ran > \(folder["pipe"])"
        \(setting)
      }
      """
    #expect(try run(stanza, ["PATH": "/usr/bin:/bin"]) == 0)
    var wanted = pollfd(fd: pipe, events: Int16(POLLIN), revents: 0)
    #expect(poll(&wanted, 1, 60_000) == 1)
  }

  @Test func runsAProgramWithVariables() throws {
    let status = try run(
      """
      env_template "SHOP_USER" { contents = "{{ with secret \\"secret/shop\\" }}{{ .Data.data.user }}{{ end }}" }
      exec { command = ["sh", "-c", "echo $SHOP_USER $OWN > \(folder["said"]); exit 7"] }
      """, ["OWN": "kept", "PATH": "/usr/bin:/bin"])
    #expect(status == 7)
    #expect(folder.read("said") == "ada kept\n")
  }

  @Test func runsOneProgramWithSecrets() throws {
    let source = try VariableSource("SHOP_USER=secret/shop#user")
    let settings = ExecSession.Settings(
      variables: ProgramVariables([source, source]),
      command: ["sh", "-c", "echo $SHOP_USER > \(folder["said"]); exit 3"],
      login: .token(SecretBytes("t")))
    #expect(try ExecSession(settings, try server.environment(["PATH": "/usr/bin:/bin"])).run() == 3)
    #expect(folder.read("said") == "ada\n")
    #expect(server.count("GET /v1/secret/data/shop") == 1)
  }

  @Test func doesNotStartAProgramWithoutItsSecrets() throws {
    let settings = ExecSession.Settings(
      variables: ProgramVariables([try VariableSource("A=secret/shop#nope")]), command: ["touch", folder["said"]],
      login: .token(SecretBytes("t")))
    #expect(throws: ExecError("secret/shop has no field \"nope\"")) {
      _ = try ExecSession(settings, try server.environment()).run()
    }
    #expect(folder.read("said") == nil)
  }
}
