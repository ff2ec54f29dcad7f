import Testing

@testable import ClusterNode

@Suite struct PeersFileTests {
  @Test func readsTheMembersThatAreLeft() throws {
    let text = #"[{"id": "a", "address": "h:1", "non_voter": false}, {"id": "b", "address": "h:2"}]"#
    let peers = try PeersFile.peers(Array(text.utf8), "peers.json")
    #expect(peers.map(\.name) == ["a", "b"] && peers.map(\.address) == ["h:1", "h:2"])
  }

  @Test(arguments: ["", "{}", "[]", "[1]", #"[{"id": "a"}]"#, #"{"node1": true}"#])
  func refusesOtherFiles(text: String) {
    #expect(throws: PeersFile.Failure.self) { try PeersFile.peers(Array(text.utf8), "peers.json") }
  }
}
