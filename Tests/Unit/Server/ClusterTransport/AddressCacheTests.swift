import Primitives
import SocketStream
import Testing

@testable import ClusterTransport

@Suite struct AddressCacheTests {
  @Test func aSilentNameServerDelaysNobodyAndAMovedNodeIsFound() throws {
    let answers = ConditionLocked<[String]>(["127.0.0.1"])
    let cache = AddressCache { (_) throws(SocketError) in
      let answer: String = answers.wait(atMost: .seconds(60)) { $0.isEmpty ? nil : $0.removeFirst() } ?? ""
      if answer.isEmpty { throw SocketError(.timeout, "no answer") }
      return try NameLookup.addresses(of: answer)
    }
    func host() throws -> String? { try cache.addresses(of: "node").first?.host }
    #expect(try host() == "127.0.0.1")
    cache.refresh("node")
    #expect(try host() == "127.0.0.1")
    answers.update { $0 = ["", "127.0.0.2"] }
    let end = Deadline(after: .seconds(60))
    while try host() == "127.0.0.1", !end.hasPassed {
      cache.refresh("node")
      WallClock.sleep(.milliseconds(5))
    }
    #expect(try host() == "127.0.0.2")
  }
}
