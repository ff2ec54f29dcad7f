import Consensus
import Primitives
import Testing

@testable import ClusterNode

struct StateHashesTests {
  /// Each letter is the hash of one voter, and "-" is a voter that gave none.
  @Test(arguments: [
    ("aaa", false), ("aa-", false), ("aab", false), ("abc", false), ("ab", false), ("aaa--", false), ("aabc-", false),
    ("ab-", true), ("a--", true), ("abb", true), ("aa---", true), ("aabb-", true),
  ])
  func silentVotersCountAgainstTheOwnHash(responses: String, expected: Bool) {
    var found = StateHashes()
    var members = ClusterConfiguration([Member(id: 99, name: "learner", address: "", role: .learner)])
    for (id, hash) in zip(NodeID(1)..., responses) {
      members.members.append(Member(id: id, name: "node\(id)", address: "", role: .voter))
      if hash != "-" { found.hashes[id] = String(hash) }
    }
    #expect(found.couldOutvote("a", in: members) == expected)
  }
}
