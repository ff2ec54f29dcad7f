import EngineAPI
import JSONText
import PluginAPI
import Primitives
import Testing

struct PluginRecordTests {
  private func lease(kind: String, _ data: JSONObject) -> LeaseRequest {
    var lease = LeaseRequest(kind: kind, internalData: data, ttl: .zero, maxTTL: .zero, renewable: true)
    lease.id = "team/gcp/key/deploy/2c3d"
    return lease
  }

  @Test(arguments: [["token": "t"], nil] as [JSONObject?])
  func aSecretReadsBack(response: JSONObject?) {
    let record = PluginSecretRecord(path: "a/b", internalData: ["n": 1], response: response)
    let stored = lease(kind: PluginSecretRecord.leaseKind, record.stored)
    #expect(PluginSecretRecord(stored, mountPath: "team/gcp/") == record)
  }

  @Test func aLeaseOfAnOlderMigrationGetsItsPathFromItsID() {
    let data: JSONObject = ["secret_type": "key", "path": "its own"]
    let expected = PluginSecretRecord(path: "key/deploy", internalData: data, response: nil)
    #expect(PluginSecretRecord(lease(kind: "key", data), mountPath: "team/gcp/") == expected)
  }

  @Test func aLoginReadsBack() {
    var record = PluginLoginRecord(path: "login/ada", internalData: ["role": "web"])
    record.alias = "ada"
    record.aliasMetadata = ["team": "shop"]
    record.groups = ["ops"]
    #expect(PluginLoginRecord(stored: record.stored) == record)
  }

  @Test func aTokenOfAnOlderMigrationKeepsItsData() {
    #expect(PluginLoginRecord(stored: ["role": "web"]).internalData == ["role": "web"])
  }
}
