import JSONText
import Primitives
import Testing

@testable import Events

struct EventTests {
  @Test func messageIsACloudEvent() throws {
    let message = try JSONParser.parse(Event.sample().message(for: nil))
    #expect(message["id"] == "e1")
    #expect(message["specversion"] == "1.0")
    #expect(message["source"] == "vault://n1")
    #expect(message["time"] == "2023-11-14T22:13:20Z")
    let data = try #require(message["data"])
    #expect(data["event_type"] == "kv-v2/data-write")
    #expect(data["namespace"] == "")
    #expect(data["plugin_info"]?["mount_path"] == "kvv2/")
    #expect(
      data["event"]?["metadata"] == [
        "data_path": "kvv2/data/shop", "modified": "true", "name": "shop", "operation": "data-write",
        "path": "kvv2/data/shop", "vault_index": "7",
      ])
  }

  @Test func onlyItsOwnerGetsTheIDOfALease() throws {
    func id(_ leaseOwner: String, _ owner: String?) throws -> JSONValue? {
      let event = Event.sample(lease: Event.Lease(id: "database/creds/shop/x", owner: leaseOwner))
      return try JSONParser.parse(event.message(for: owner))["data"]?["event"]?["metadata"]?["lease_id"]
    }
    #expect(try id("a", "a") == "database/creds/shop/x")
    #expect(try id("a", "b") == nil)
    #expect(try id("a", nil) == nil)
    // A lease without an owner belongs to nobody, not to all tokens without leases.
    #expect(try id("", "") == nil)
  }
}
