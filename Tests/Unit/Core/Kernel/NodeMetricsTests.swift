import EngineAPI
import JSONText
import Primitives
import Testing

@testable import Kernel

struct NodeMetricsTests {
  @Test func hasTheMetricsThatDashboardsOfVaultUse() throws {
    let server = try TestServer()
    server.enable("secret", "kv", options: #"{"version":"2"}"#)
    server.enable("plain", "kv")
    #expect(server.send(.update, "sys/auth/badge", #"{"type":"badge"}"#).status == 204)
    #expect(server.send(.update, "secret/data/a/b", #"{"data":{"x":"1"}}"#).status == 200)
    _ = server.send(.update, "plain/a", #"{"x":"1"}"#)
    _ = server.send(.read, "secret/data/a/b")
    #expect(server.send(.update, "auth/badge/login", #"{"name":"eve"}"#, token: "").status == 200)
    server.node.maintain()
    let text = server.node.composition.metrics.prometheus()
    let cluster = try #require(server.node.state?.cluster.name)
    for line in [
      #"vault_core_unsealed{cluster="\#(cluster)"} 1"#,
      #"vault_token_count{cluster="\#(cluster)",namespace="root"} 2"#,
      #"vault_token_count_by_auth{auth_method="badge",cluster="\#(cluster)",namespace="root"} 1"#,
      #"vault_identity_entity_count{cluster="\#(cluster)",namespace="root"} 1"#,
      #"vault_secret_kv_count{cluster="\#(cluster)",mount_point="secret/",namespace="root"} 1"#,
      #"vault_secret_kv_count{cluster="\#(cluster)",mount_point="plain/",namespace="root"} 1"#,
      "vault_route_read_secret__count 1", "vault_route_create_secret__count 1",
      "vault_core_handle_login_request_count 1",
      #"vault_core_mount_table_num_entries{cluster="\#(cluster)",local="false",type="auth"} 2"#,
    ] { #expect(text.contains(line + "\n"), "\(line)") }
    #expect(text.contains(#"vault_token_creation{auth_method="badge",cluster="\#(cluster)",creation_ttl="+Inf","#))

    // Moving a mount ends its metrics, and sealing those of the data.
    server.node.lifecycle.seal()
    server.node.maintain()
    let sealed = server.node.composition.metrics.prometheus()
    #expect(sealed.contains(#"vault_core_unsealed{cluster="\#(cluster)"} 0"#))
    #expect(!sealed.contains("vault_token_count{"))
  }

  @Test func bucketsOfTTLs() {
    #expect(
      [0, 60, 61, 3600, 1500, 2_764_800].map { TTLBucket.name(.seconds($0)) } == [
        "+Inf", "1m", "10m", "1h", "1h", "+Inf",
      ])
  }

  /// The status reminds people, because few of them look at metrics.
  @Test func secretsThatAreOverdue() throws {
    let server = try TestServer()
    server.enable("secret", "kv", options: #"{"version":"2"}"#)
    for name in ["late", "folder/later", "never"] {
      _ = server.send(.update, "secret/data/\(name)", #"{"data":{"x":"1"}}"#)
    }
    let interval = #"{"custom_metadata":{"owner":"payments","rotation_interval":"30d"}}"#
    #expect(server.send(.update, "secret/metadata/late", interval).status == 204)
    #expect(server.send(.update, "secret/metadata/folder/later", interval).status == 204)
    #expect(server.send(.list, "secret/rotation").data["keys"] == [])
    #expect(server.send(.list, "secret/rotation", query: ["all": "true"]).data["keys"] == ["folder/later", "late"])
    server.clock.advance(.hours(31 * 24))
    let list = server.send(.list, "secret/rotation").data
    #expect(list["keys"] == ["folder/later", "late"] && list["secrets"] == 3)
    #expect(list["key_info"]?["late"]?["owner"] == "payments")
    #expect(server.send(.list, "secret/rotation/folder").data["keys"] == ["folder/later"])
    server.node.maintain()
    #expect(try server.node.sealStatus().warnings.contains { $0.hasPrefix("2 secrets are overdue") })
    _ = server.send(.update, "secret/data/late", #"{"data":{"x":"2"}}"#)
    #expect(server.send(.list, "secret/rotation").data["keys"] == ["folder/later"])
  }
}
