internal import Primitives

/// Checks what the library takes for granted about changes of the members. It keeps what each member has stored in a
/// table, by position, and sorts that table anew only if the number of members changes. After any other exchange,
/// members would inherit the confirmations of others.
enum ChangeCheck {
  struct Seat: Equatable {
    let id: NodeID
    let isVoter: Bool
  }

  /// Why the leader must not make this change. Nil if it adds or removes one member, or changes the role of one.
  static func fault(from old: [Seat], to configuration: ClusterConfiguration, leader: NodeID) -> String? {
    let new = configuration.members.map { Seat(id: $0.id, isVoter: $0.role == .voter) }
    // The library would go on counting it as a voter that responds.
    guard new.contains(Seat(id: leader, isVoter: true)) else { return "the leader must hand over before it leaves" }
    let (shorter, longer) = old.count < new.count ? (old, new) : (new, old)
    let isOneStep =
      old.count == new.count
      ? old.map(\.id) == new.map(\.id) && zip(old, new).filter { $0 != $1 }.count <= 1
      : longer.count == shorter.count + 1 && longer.filter(shorter.contains) == shorter
    return isOneStep ? nil : "only one member can be added, removed or given a vote at a time"
  }
}
