import Primitives
import SocketStream
import Testing
import TimeFixture

@testable import ClusterTransport

@Suite struct AddressCacheTests {
  @Test func aSilentNameServerDelaysNobodyAndAMovedNodeIsFound() throws {
    let responses = ConditionLocked<[String]>(["127.0.0.1"])
    let cache = AddressCache { (_) throws(SocketError) in
      let respond: String = responses.wait(atMost: .hangLimit) { $0.isEmpty ? nil : $0.removeFirst() } ?? ""
      if respond.isEmpty { throw SocketError(.timeout, "no answer") }
      return try NameLookup.addresses(of: respond)
    }
    func host() throws -> String? { try cache.addresses(of: "node").first?.host }
    #expect(try host() == "127.0.0.1")
    cache.refresh("node")
    #expect(try host() == "127.0.0.1")
    responses.update { $0 = ["", "127.0.0.2"] }
    let end = Deadline(after: .hangLimit)
    while try host() == "127.0.0.1", !end.hasPassed {
      cache.refresh("node")
      WallClock.sleep(.milliseconds(5))
    }
    #expect(try host() == "127.0.0.2")
  }
}
