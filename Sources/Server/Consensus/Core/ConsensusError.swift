internal import Primitives

package enum ConsensusError: Error, Sendable, Equatable, CustomStringConvertible {
  /// This node is not the leader, or not yet or no longer ready to accept entries.
  case notLeader
  /// Another change of the members is not committed yet, or the new members are not allowed.
  case refused(String)
  /// Another node sent something that no correct node sends. The message has no effect.
  case invalidMessage(String)
  /// This node contradicts the others, and must stop.
  case failed(String)

  package var description: String {
    switch self {
    case .notLeader: "this node is not the leader"
    case .refused(let reason), .invalidMessage(let reason), .failed(let reason): reason
    }
  }
}
