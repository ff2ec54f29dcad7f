internal import Consensus
internal import Kernel
internal import Primitives

/// The versions of what the nodes tell each other. A node uses a feature only when all members know it. So during an
/// upgrade, the previous release can be put back until all nodes run the new one.
package enum ProtocolVersion {
  /// Versions 4, 5 and 7 add no message. They say that a node reads namespaces and approvals (`DataFormat`) and version
  /// 2 of the keyring (`PlaintextCheck`), and that it runs plugins (`PluginCatalog`). With version 8, a node
  /// counts the uses of secrets (`UseRecorder`).
  package static let newest = 8

  /// Standbys ask the leader what is committed, and serve reads.
  static let standbyReads = 2
  /// A snapshot can be restored from several log entries.
  static let largeRestores = 2
  /// Messages travel on long-lived connections, on which standbys also ask about rate limits. None of it is stored,
  /// so any two nodes that know it use it.
  static let frames: Int = 3
  /// Standbys forward requests as their own listeners have resolved them, and pass streams on. None of it is stored, so
  /// a member that has been down since the leader's start does not keep it off.
  static let resolvedRequests: Int = 6
  /// Later nodes name their version when they join.
  static let lastUnannounced: Int = 3
}

extension ClusterNode {
  /// The lowest version of all members. The leader knows it from their reports, and tells the others.
  var agreedVersion: Int { heartbeats.agreedVersion.withLock { $0 } }

  package func nodes(olderThan version: Int) -> [String] {
    // A new leader has no reports yet, and neither has a node that has just joined.
    let end = Deadline(after: Heartbeats.settlingTime)
    while true {
      let older = status.members.filter {
        ($0.report?.protocolVersion ?? agreedVersion) < version
      }
      if older.allSatisfy({ $0.report != nil }) || end.hasPassed || wait(.milliseconds(50)) { return older.map(\.name) }
    }
  }

  /// On the leader: the lowest version among this node and the members that have reported to it.
  func lowestReportedVersion(in configuration: ClusterConfiguration) -> Int {
    let reports = heartbeats.reports.withLock { $0 }
    return configuration.members.compactMap { reports[$0.id]?.protocolVersion }.reduce(settings.protocolVersion, min)
  }

  /// The leader has a new report.
  func updateAgreedVersion() {
    guard let status = store.clusterStatus, status.isLeading else { return }
    let reports = heartbeats.reports.withLock { $0 }
    heartbeats.agreedVersion.withLock { agreed in
      // The previous leader had the reports of nodes that are down now.
      let others = status.configuration.members.filter { $0.id != status.id }.map {
        reports[$0.id]?.protocolVersion ?? agreed
      }
      agreed = ([settings.protocolVersion] + others).min() ?? 1
    }
    store.allowRestoringInParts(agreedVersion >= ProtocolVersion.largeRestores)
  }

  /// The leader has responded to a report. Old leaders name no version.
  func updateAgreedVersion(told version: Int64?) {
    heartbeats.agreedVersion.withLock { $0 = min(settings.protocolVersion, Int(clamping: version ?? 1)) }
  }
}
