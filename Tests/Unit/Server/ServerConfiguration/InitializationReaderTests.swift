import Primitives
import Testing

@testable import ServerConfiguration

private let keyInSecret = #"seal "static" { current_key_id = "1", current_key = "kubernetes://seal-key/key" }"#
private let inKubernetes = #"permission "kubernetes" { config_map = "initialized" }"#

private func configuration(
  _ more: String = "", permission: String = inKubernetes, seal: String = keyInSecret,
  storage: String = #"storage "raft" { path = "/data" }"#
) -> String {
  """
  \(storage)
  listener "tcp" { tls_disable = true }
  \(seal)
  initialize {
    node = "coffer-0"
    folder = "/files"
    \(permission)
    \(more)
  }
  """
}

private let mistakes: [(String, String)] = [
  (configuration(seal: ""), "needs an automatic seal"),
  (configuration(storage: #"storage "inmem" {}"#), "needs storage \"raft\""),
  (configuration(permission: ""), "needs exactly one"),
  (configuration(inKubernetes), "needs exactly one"),
  (configuration(permission: #"permission "etcd" {}"#), "unknown permission"),
  (configuration(permission: #"permission "kubernetes" {}"#), "\"config_map\" is required"),
  (configuration(permission: #"permission "kubernetes" { config_map = "a/b" }"#), "is not a name"),
  (configuration(permission: #"permission "file" { path = "here" }"#), "absolute path"),
  (configuration(#"recovery_pgp_key = ["a"]"#), "unknown key \"recovery_pgp_key\""),
  (configuration(#"recovery_pgp_keys = ["a", "b"]"#), "need \"recovery_threshold\""),
  (configuration("recovery_pgp_keys = [\"a\", \"b\"]\nrecovery_threshold = 1"), "from 2 to 2"),
  (configuration("recovery_threshold = 2"), "needs \"recovery_pgp_keys\""),
  (configuration("recovery_keys_unseal = true"), "needs \"recovery_pgp_keys\""),
  (configuration(#"peers = ["coffer-1"]"#), "must be a URL"),
  (configuration("generate_seal_key = true", permission: #"permission "file" { path = "/a" }"#), "needs permission"),
  (
    configuration(
      "generate_seal_key = true", seal: #"seal "static" { current_key_id = "1", current_key = "env://K" }"#),
    "kubernetes://SECRET/KEY"
  ),
  (
    configuration(seal: #"seal "static" { current_key_id = "1", current_key = "kubernetes://a" }"#),
    "must have the form"
  ),
  (configuration() + "\ninitialize {}", "only one"),
]

@Suite struct InitializationReaderTests {
  @Test func readsAllKeys() throws {
    let more = """
      peers = ["http://coffer-1:8200/"]
      variables = { Team = "shop" }
      generate_seal_key = true
      recovery_pgp_keys = ["a.asc", "b.asc", "c.asc"]
      recovery_threshold = 2
      recovery_keys_unseal = true
      """
    var expected = InitializationConfiguration(
      node: "coffer-0", folder: "/files", permission: .kubernetes(configMap: "initialized"))
    #expect(try read(configuration()).initialization == expected)
    (expected.peers, expected.variables) = (["http://coffer-1:8200"], ["Team": "shop"])
    let key = try #require(KeyInSecret("kubernetes://seal-key/key"))
    expected.generatedKey = key
    expected.recoveryPGPKeys = ["a.asc", "b.asc", "c.asc"]
    (expected.recoveryThreshold, expected.recoveryUnseals) = (2, true)
    let result = try read(configuration(more))
    #expect(result.initialization == expected && result.warnings.isEmpty)
  }

  @Test(arguments: mistakes) func isStrict(text: String, message: String) {
    do {
      _ = try read(text)
      Issue.record("accepted")
    } catch { #expect(error.message.contains(message), "\(error)") }
  }
}
