internal import Consensus
internal import Primitives

extension ReplicaCondition {
  /// The lines for the server's log when the condition has changed.
  func news(since old: ReplicaCondition) -> [(level: String, text: String)] {
    var lines: [(level: String, text: String)] = []
    if blockedDisk != old.blockedDisk {
      switch blockedDisk {
      case .full: lines.append(("error", "the disk is full: this node stores no changes until there is space"))
      case .stalled: lines.append(("warn", "the disk has not completed a write for seconds"))
      default: lines.append(("info", "this node stores changes again"))
      }
    }
    if let obstacle, obstacle != old.obstacle, blockedDisk != .full {
      let cause = obstacle == .full ? "the disks of other nodes are full" : "no majority of the nodes stores them"
      lines.append(("error", "the cluster takes no changes: \(cause)"))
    }
    if hasLostEntries, !old.hasLostEntries {
      lines.append(("warn", "this node has lost changes that it had confirmed, and gets them again from the leader"))
    } else if old.hasLostEntries, !hasLostEntries {
      lines.append(("info", "this node has caught up"))
    }
    return lines
  }
}
