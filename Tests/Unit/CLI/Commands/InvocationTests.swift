import Primitives
import Testing

@testable import CommandFramework
@testable import CommandTable

@Suite struct InvocationTests {
  let fixture = CommandFixture()

  @Test(arguments: [
    (["read"], "Not enough arguments (expected 1, got 0)"),
    (["kv", "get"], "Not enough arguments (expected 1, got 0)"),
    (["policy", "write"], "Not enough arguments (expected 2, got 0)"),
    (["list", "a", "b"], "Too many arguments (expected 1, got 2)"),
    (["read", "-nosuchflag", "x"], "flag provided but not defined: -nosuchflag"),
    (["read", "-field"], "flag needs an argument: -field"),
    (["token", "create", "-ttl=soon"], "invalid value \"soon\" for flag -ttl: time: invalid duration \"soon\""),
    (
      ["token", "create", "-orphan=maybe"],
      "invalid boolean value \"maybe\" for -orphan: strconv.ParseBool: parsing \"maybe\": invalid syntax"
    ),
    (["read", "-format=xml", "x"], "Invalid output format: xml"),
    (["read", "-header=X-Vault-Token=1", "x"], "Setting headers starting with 'X-Vault-' is not allowed"),
  ]) func wrongUsageExitsWithOne(_ words: [String], _ message: String) {
    #expect(run(words) == 1)
    #expect(fixture.errors == message + "\n")
    #expect(fixture.requests.isEmpty)
  }

  private func run(_ words: [String]) -> Int32 {
    switch words.count {
    case 1: fixture.run(words[0])
    case 2: fixture.run(words[0], words[1])
    default: fixture.run(words[0], words[1], words[2])
    }
  }

  @Test func flagsAcceptBothNotations() {
    let response = #"{"data":{"a":"b"}}"#
    for words in [["-field=a"], ["--field=a"], ["-field", "a"], ["--field", "a"]] {
      fixture.on("GET /v1/x", 200, response)
      #expect(
        (words.count == 1 ? fixture.run("read", words[0], "x") : fixture.run("read", words[0], words[1], "x")) == 0)
      #expect(fixture.output == "b")
    }
  }

  @Test func flagsCanPrecedeTheCommand() {
    fixture.on("GET /v1/x", 200, #"{"data":{"a":"b"}}"#)
    #expect(fixture.run("-field", "a", "read", "x") == 0)
    #expect(fixture.output == "b")
  }

  @Test func dataWithADashFollowsTheSeparator() {
    fixture.on("PUT /v1/x", 204)
    #expect(fixture.run("write", "x", "-wrap-ttl", "1m", "a=b", "--", "-Xmx=1g", "-format=json") == 0)
    #expect(fixture.body(0) == #"{"-Xmx":"1g","-format":"json","a":"b"}"#)
    #expect(fixture.header("X-Vault-Wrap-TTL") == "1m0s")
    #expect(fixture.run("write", "x", "-Xmx=1g", "a=b") == 1)
    #expect(fixture.errors.contains("flag provided but not defined: -Xmx."))
  }

  @Test func selectingFlagsExist() {
    for command in CommandTree.client().below([]) {
      for name in (command as? any RequiresSelection)?.selectingFlags ?? [] {
        #expect(command.flags.contains { $0.name == name }, "\(command.words): \(name)")
      }
    }
  }

  @Test func flagsCanFollowOtherArguments() {
    fixture.onPreflight("secret/a").on("GET /v1/secret/data/a", 200, #"{"data":{"data":{"a":"b"}}}"#)
    #expect(fixture.run("kv", "get", "secret/a", "-field=a") == 0)
    #expect(fixture.output == "b")
  }

  @Test func environmentVariablesSetFlags() {
    fixture.variables["VAULT_FORMAT"] = "json"
    fixture.variables["VAULT_NAMESPACE"] = "/team"
    fixture.variables["VAULT_MAX_RETRIES"] = "0"
    fixture.on("GET /v1/x", 200, #"{"data":{"a":"b"}}"#)
    #expect(fixture.run("read", "x") == 0)
    #expect(fixture.output.hasPrefix("{\n"))
    #expect(fixture.header("X-Vault-Namespace") == "team/")
    #expect(fixture.run("read", "x") == 2)
    #expect(fixture.slept.isEmpty)
  }

  @Test(arguments: ["VAULT_DETAILED", "VAULT_SKIP_VERIFY", "VAULT_DISABLE_REDIRECTS", "VAULT_MAX_RETRIES"])
  func rejectsInvalidEnvironmentVariables(_ name: String) {
    fixture.variables[name] = "maybe"
    #expect(fixture.run("secrets", "list") == 2)
    #expect(fixture.errors == "failed to read environment: could not parse \(name)\n")
    #expect(fixture.requests.isEmpty)
  }

  /// Otherwise, the response would not be wrapped.
  @Test(arguments: [("5min", "5min"), ("60S", "60S"), ("-5m", "-5m0s"), ("60s\r", "1m0s"), ("90", "1m30s")])
  func invalidWrappingTTLsAreSentToTheServer(_ text: String, _ header: String) {
    fixture.variables["VAULT_WRAP_TTL"] = text
    fixture.on("GET /v1/x", 400, refusal("error parsing X-Vault-Wrap-TTL header"))
    #expect(fixture.run("read", "x") == 2)
    #expect(fixture.header("X-Vault-Wrap-TTL") == header)
  }

  @Test func trimsEnvironmentVariables() {
    fixture.variables["VAULT_ADDR"] = "http://127.0.0.1:8200\r"
    fixture.variables["VAULT_FORMAT"] = "json "
    fixture.on("GET /v1/x", 200, #"{"data":{"a":"b"}}"#)
    #expect(fixture.run("read", "x") == 0)
    #expect(fixture.output.hasPrefix("{"))
  }

  @Test func rejectsInvalidTokens() {
    fixture.variables["VAULT_TOKEN"] = "root\n"
    #expect(fixture.run("read", "x") == 2)
    #expect(
      fixture.errors
        == "Error reading x: configured Vault token contains non-printable characters and cannot be used\n")
    #expect(fixture.requests.isEmpty)
  }

  @Test(arguments: ["hvs.x\r", "hvs.x\r\n", " hvs.x\t", "\u{A0}hvs.x\u{A0}"])
  func trimsTokensAndPaths(_ token: String) {
    fixture.on("PUT /v1/auth/token/revoke", 204).on("GET /v1/a/b", 200, #"{"data":{"a":"b"}}"#)
    #expect(fixture.run("token", "revoke", token) == 0)
    #expect(fixture.body(0) == #"{"token":"hvs.x"}"#)
    #expect(fixture.run("read", token.replacing("hvs.x", with: "/a/b/")) == 0)
  }

  @Test func anEmptyDurationThatProtectsNothingIsNotSet() {
    fixture.on("PUT /v1/auth/token/renew-self", 200, #"{"auth":{"client_token":"t"}}"#).on(
      "POST /v1/sys/mounts/a/tune", 204)
    #expect(fixture.run("token", "renew", "-increment=") == 0)
    #expect(fixture.body(0) == #"{"increment":0}"#)
    #expect(fixture.run("secrets", "tune", "-default-lease-ttl=system", "a") == 0)
    #expect(fixture.body(1) == #"{"default_lease_ttl":"system"}"#)
  }

  @Test func sendsHeadersAndSecondFactors() {
    fixture.on("GET /v1/x", 200, #"{"data":{"a":"b"}}"#)
    #expect(fixture.run("read", "-header=X-Test=1=2", "-mfa=m:1", "-policy-override", "x") == 0)
    #expect(fixture.header("X-Test") == "1=2")
    #expect(fixture.header("X-Vault-MFA") == "m:1")
    #expect(fixture.header("X-Vault-Policy-Override") == "true")
  }

  @Test func unknownCommandsAndGroupsFail() {
    #expect(fixture.run("frobnicate") == 127)
    #expect(fixture.run("kv") == 1)
    #expect(fixture.errors.contains("enable-versioning"))
    #expect(fixture.run("operator", "raft", "nothing") == 1)
    #expect(fixture.errors.contains("list-peers"))
    #expect(fixture.errors.hasSuffix("\nUnknown command: operator raft nothing\n"))
    #expect(fixture.run("hcp", "connect") == 1)
    #expect(fixture.errors == "\"hcp\" is not available: it belongs to HashiCorp's commercial products.\n")
  }

  @Test func helpAndVersionSucceed() {
    for words in ["--help", "-h", "-v", "--version", "version"] { #expect(fixture.run(words) == 0) }
    #expect(fixture.run("version") == 0)
    #expect(fixture.output == "Vault v1.21.0+coffer.0.1.0 (Coffer)\n")
    #expect(fixture.run("kv", "get", "-h") == 0)
    #expect(fixture.output.hasPrefix("Usage: vault kv get [flags] KEY\n"))
    #expect(fixture.output.contains("$ vault kv get secret/app"))
    #expect(fixture.run("kv", "-help") == 0)
  }

  @Test func everyCommandHasHelpAndFlagsOfDifferentNames() {
    let tree = CommandTree.client()
    var seen: Set<[String]> = []
    for command in tree.below([]) {
      #expect(seen.insert(command.words).inserted)
      #expect(!command.synopsis.isEmpty && !command.synopsis.hasSuffix("."))
      var names: StringSet = []
      for flag in command.flags + command.sharedFlags.flags {
        for name in [flag.name] + flag.aliases { #expect(names.insert(name).inserted, "\(command.words): \(name)") }
        #expect(!flag.help.isEmpty)
      }
      #expect(tree.command(command.words)?.words == command.words)
      #expect(HelpText.command(command, programName: "coffer").contains(command.synopsis))
    }
    #expect(seen.count > 80)
  }

  @Test func findsAdditionalCommands() {
    struct Serve: Command {
      let words = ["server"]
      let synopsis = "Run a server"
      let sharedFlags: SharedFlags = []
      func run(_ call: Invocation) throws(CommandFailure) { throw CommandFailure(status: 3, "busy") }
    }
    #expect(fixture.run("server", additional: [Serve()]) == 3)
    #expect(fixture.errors == "busy\n")
  }

  @Test func printsRequestsForCurl() {
    fixture.onPreflight("secret/app").onPreflight("secret/app")
    #expect(fixture.run("kv", "get", "-output-curl-string", "secret/app") == 0)
    #expect(
      fixture.output == """
        curl -H "X-Vault-Request: true" -H "X-Vault-Token: $(vault print token)" \
        http://127.0.0.1:8200/v1/secret/data/app

        """)
    #expect(fixture.run("write", "-output-curl-string", "sys/policies/acl/p", "policy=it's") == 0)
    #expect(
      fixture.output == """
        curl -X PUT -H "X-Vault-Request: true" -H "X-Vault-Token: $(vault print token)" \
        -d '{"policy":"it'"'"'s"}' http://127.0.0.1:8200/v1/sys/policies/acl/p

        """)
    #expect(fixture.run("list", "-output-curl-string", "secret/metadata") == 0)
    #expect(fixture.output.hasSuffix("/v1/secret/metadata?list=true\n"))
  }

  @Test(arguments: [
    (["read", "-output-policy", "a/b"], "a/b", #""read""#),
    (["list", "-output-policy", "a/b"], "a/b", #""list""#),
    (["secrets", "enable", "-output-policy"], "sys/mounts/kv", #""create", "update""#),
    (["delete", "-output-policy", "sys/audit/file"], "sys/audit/file", #""delete", "sudo""#),
  ]) func printsPoliciesForRequests(_ words: [String], _ path: String, _ capabilities: String) {
    let status = words[0] == "secrets" ? fixture.run("secrets", "enable", words[2], "kv") : run(words)
    #expect(status == 0)
    #expect(fixture.output == "path \"\(path)\" {\n  capabilities = [\(capabilities)]\n}\n")
    #expect(fixture.requests.isEmpty)
  }

  @Test func printsPolicyForAllRequestsOfACommand() {
    fixture.onPreflight("secret/a").onPreflight("secret/team")
    #expect(fixture.run("kv", "cp", "-output-policy", "secret/a", "secret/team/") == 0)
    #expect(
      fixture.output == """
        path "secret/data/a" {
          capabilities = ["read"]
        }
        path "secret/metadata/a" {
          capabilities = ["read"]
        }
        path "secret/data/team/a" {
          capabilities = ["create", "update"]
        }
        path "secret/metadata/team/a" {
          capabilities = ["create", "update"]
        }

        """)
    fixture.onPreflight("secret/team").onPreflight("secret/new")
    #expect(fixture.run("kv", "mv", "-output-policy", "-newest", "-recursive", "secret/team", "secret/new") == 0)
    #expect(
      fixture.output == """
        path "secret/data/team/*" {
          capabilities = ["read"]
        }
        path "secret/data/new/*" {
          capabilities = ["create", "update"]
        }
        path "secret/metadata/team/*" {
          capabilities = ["delete", "list"]
        }

        """)
    #expect(fixture.run("secrets", "move", "-output-policy", "a", "b") == 0)
    #expect(
      fixture.output.hasPrefix("path \"sys/remount\" {\n  capabilities = [\"create\", \"update\", \"sudo\"]\n}\n"))
    #expect(fixture.run("operator", "rotate", "-output-policy") == 0)
    #expect(fixture.output.contains("path \"sys/key-status\""))
    #expect(
      fixture.run("pki", "issue", "-output-policy", "-issuer_name=a", "pki/issuer/root", "lower", "common_name=x") == 0)
    #expect(fixture.output.contains("path \"lower/issuer/*\" {\n  capabilities = [\"read\", \"patch\"]\n}\n"))
  }

  @Test func completesCommands() {
    fixture.variables["COMP_LINE"] = "vault kv metadata p"
    #expect(fixture.run() == 0)
    #expect(fixture.output == "patch\nput\n")
    fixture.variables["COMP_LINE"] = "vault kv get -ver"
    #expect(fixture.run() == 0)
    #expect(fixture.output == "-version=\n")
    fixture.variables["COMP_LINE"] = "vault oper"
    #expect(fixture.run() == 0)
    #expect(fixture.output == "operator\n")
  }

  private func candidates(_ line: String, _ words: String...) -> [String] {
    fixture.variables["COMP_LINE"] = line
    #expect(fixture.runAll(words) == 0)
    return fixture.output.split(separator: "\n").map(String.init)
  }

  private let mounts = """
    {"data":{"secret":{"apps/":{"type":"kv","options":{"version":"1"}},\
    "secret/":{"type":"kv","options":{"version":"2"}},\
    "transit/":{"type":"transit"}},"auth":{"people/":{"type":"userpass"}}}}
    """

  @Test func completesNoNameThatTheShellWouldRun() {
    fixture.on("GET /v1/sys/internal/ui/mounts", 200, mounts)
      .on("GET /v1/apps?list=true", 200, #"{"data":{"keys":["d$(x)","d;x","d\nx","d x","dü"]}}"#)
    #expect(candidates("vault kv get apps/d") == ["apps/dü"])
  }

  @Test func completesSecretsAndMounts() {
    fixture.on("GET /v1/sys/internal/ui/mounts", 200, mounts)
    #expect(candidates("vault kv get ") == ["apps/", "secret/"])
    fixture.on("GET /v1/sys/internal/ui/mounts", 200, mounts)
      .on("GET /v1/secret/metadata/team?list=true", 200, #"{"data":{"keys":["db","dns/","web"]}}"#)
    #expect(candidates("vault kv get -version=2 secret/team/d") == ["secret/team/db", "secret/team/dns/"])
    fixture.on("GET /v1/sys/internal/ui/mounts", 200, mounts)
      .on("GET /v1/secret/metadata?list=true", 200, #"{"data":{"keys":["team/"]}}"#)
    #expect(candidates("vault kv get -mount=secret te") == ["team/"])
    fixture.on("GET /v1/sys/internal/ui/mounts", 200, mounts)
    #expect(candidates("vault auth disable ") == ["people/"])
    fixture.on("GET /v1/sys/policies/acl?list=true", 200, #"{"data":{"keys":["default","team"]}}"#)
    #expect(candidates("vault policy read t") == ["team"])
    #expect(candidates("vault policy read t") == [])
    fixture.on("GET /v1/sys/audit", 200, #"{"data":{"file/":{"type":"file"},"second/":{"type":"socket"}}}"#)
    #expect(candidates("vault audit disable s") == ["second/"])
    #expect(candidates("vault audit enable s") == ["socket", "syslog"])
    #expect(fixture.errors.isEmpty && fixture.slept.isEmpty)
  }

  @Test func completesFilesAndFlagValues() {
    fixture.files = ["./team.hcl": [], "./.hidden": [], "etc/tls/ca.pem": []]
    #expect(candidates("vault policy fmt ") == ["team.hcl"])
    #expect(candidates("vault write x cert=@etc/tls/") == ["cert=@etc/tls/ca.pem"])
    #expect(candidates("vault read -format=j") == ["-format=json"])
    // Bash replaces only the text after the character.
    #expect(candidates("vault read -format=j", "vault", "j", "=") == ["json"])
  }

  @Test func installsAndRemovesCompletion() {
    fixture.files["/home/mona/.bashrc"] = Array("alias l=ls\n".utf8)
    #expect(fixture.run("-autocomplete-install") == 0)
    #expect(fixture.run("-autocomplete-install") == 0)
    #expect(
      fixture.files["/home/mona/.bashrc"] == Array("alias l=ls\ncomplete -o nospace -C /usr/bin/coffer vault\n".utf8))
    #expect(fixture.run("-autocomplete-uninstall") == 0)
    #expect(fixture.files["/home/mona/.bashrc"] == Array("alias l=ls\n".utf8))
  }

  @Test func colourIsOnlyForTerminals() {
    #expect(fixture.run("read") == 1)
    #expect(!fixture.errors.contains("\u{1B}"))
    fixture.isTerminal = true
    #expect(fixture.run("read") == 1)
    #expect(fixture.errors.hasPrefix("\u{1B}[31m"))
    fixture.variables["VAULT_CLI_NO_COLOR"] = "1"
    #expect(fixture.run("read") == 1)
    #expect(!fixture.errors.contains("\u{1B}"))
  }
}
