internal import ClusterNode
internal import CommandFramework
internal import Files
internal import JSONText
internal import Primitives
internal import RaftStore
internal import ServerLogging

/// A change that `coffer operator recover` makes to a node's data folder.
///
/// On a stopped node, the change is made at once. In a pod the server cannot be stopped, so the order is left as a file
/// in the data folder. The next start deletes that file, and then performs the order unless it has expired.
struct RecoveryOrder {
  enum Change: String {
    case alone, address, rejoin, salvage
  }

  /// How long a change that `coffer operator recover` has ordered waits for the server's restart before it expires.
  /// Later, the other nodes may be back, and this node would start a second cluster.
  static let lifetime: TimeSpan = .minutes(15)

  let change: Change
  /// The new cluster addresses of members that have moved, each as `NAME=HOST:PORT`.
  let addresses: [String]
  /// The newest Raft log position among the other nodes, as `TERM:INDEX`. A node with older data may not continue as a
  /// single-node cluster.
  let newest: String?

  private static func path(_ folder: String) -> String { folder + "/recovery-order.json" }

  /// Applies the recovery order to the data folder of a stopped node.
  /// - Returns: the lines to show to the operator.
  func perform(in folder: String) throws(CommandFailure) -> [String] {
    let node = try checkedNode(folder)
    if change == .salvage { return try salvage(folder) }
    do throws(StoppedNode.Failure) {
      guard let node, change != .rejoin else {
        let aside = try StoppedNode.setDataAside(folder)
        return ["The old data is in \(aside) now. Start the node, and it joins its cluster again."]
      }
      try node.replaceMembers(by: members(node))
      return ["Start the node to complete the change."]
    } catch { throw .local("Error changing the data folder: \(error)") }
  }

  /// - Throws: also after the change, with its report and status 2, if damaged values are left.
  private func salvage(_ folder: String) throws(CommandFailure) -> [String] {
    let report: (lines: [String], keepsDamagedValues: Bool)
    do throws(StoppedNode.Failure) {
      report = try StoppedNode.salvage(folder)
      _ = try StoppedNode(folder: folder)
    } catch { throw .local("Error changing the data folder: \(error)") }
    if report.keepsDamagedValues { throw .remote(report.lines.joined(separator: "\n")) }
    return report.lines
  }

  /// Reads the node's data folder, and checks that the change ordered by `coffer operator recover` applies to it.
  /// Returns nil if the data is damaged and the change (`-rejoin` or `-salvage`) is meant for damaged data.
  private func checkedNode(_ folder: String) throws(CommandFailure) -> StoppedNode? {
    let node: StoppedNode
    do throws(StoppedNode.Failure) { node = try StoppedNode(folder: folder) } catch {
      guard error.isDamage, change == .rejoin || change == .salvage else {
        throw .local("Error reading the data folder: \(error)")
      }
      guard change == .salvage || StoppedNode.hasIdentity(folder) else {
        throw .local("\(folder) belongs to no cluster: restore a snapshot, or use -salvage")
      }
      return nil
    }
    if change == .salvage { throw .local("The data is not damaged, so there is nothing to salvage") }
    guard !node.members.isEmpty else { throw .local("\(node.folder) belongs to no cluster, so start the server") }
    return node
  }

  // MARK: Beside a running server

  func leave(in folder: String, now: Timestamp) throws(CommandFailure) {
    // An order to keep what is readable of damaged data (`recover -salvage`) is not checked in advance, because only a
    // starting server has the data folder to itself and can find all damage.
    if change != .salvage, let node = try checkedNode(folder), change != .rejoin {
      do throws(StoppedNode.Failure) { _ = try members(node) } catch {
        throw .local("Error changing the data folder: \(error)")
      }
    }
    let record: JSONObject = [
      "change": .string(change.rawValue), "addresses": .strings(addresses),
      "newest": newest.map { .string($0) } ?? .null,
      "time": .string(now.rfc3339),
    ]
    do throws(FileFailure) { try File.replace(Self.path(folder), with: JSONText(record).bytes) } catch {
      throw .local("Error changing the data folder: \(error)")
    }
    StoppedNode.copyOwner(of: folder, to: Self.path(folder))
  }

  /// Performs the recovery order that waits in the data folder, if there is one. The server calls this before it opens
  /// the storage. The order's file is deleted first, so each order is tried only once.
  static func performPending(in folder: String, now: Timestamp, log: Logger) throws {
    guard File.exists(path(folder)), !StoppedNode.isRunning(folder) else { return }
    let record = try? JSONParser.parse(try File.read(path(folder), upTo: 64 << 10))
    try File.remove(path(folder))
    guard let change = record?["change"]?.stringValue.flatMap(Change.init),
      let time = record?["time"]?.stringValue.flatMap({ Timestamp(rfc3339: $0) }), time <= now, now - time <= lifetime
    else { return log.error("the order of `operator recover` is too old, and was not carried out: give it again") }
    let order = RecoveryOrder(
      change: change, addresses: record?["addresses"]?.arrayValue?.compactMap(\.stringValue) ?? [],
      newest: record?["newest"]?.stringValue)
    do throws(CommandFailure) {
      let result = try order.perform(in: folder).joined(separator: " ")
      log.warn("carried out the order of `operator recover`", [("change", change.rawValue), ("result", result)])
    } catch { log.error("the order of `operator recover` has failed", [("error", "\(error.message)")]) }
  }

  // MARK: Members

  private func members(_ node: StoppedNode) throws(StoppedNode.Failure) -> [StoppedNode.Member] {
    change == .alone ? try alone(node) : try moved(node)
  }

  private func alone(_ node: StoppedNode) throws(StoppedNode.Failure) -> [StoppedNode.Member] {
    if let text = newest {
      guard let newest = DataFolderState.position(text) else {
        throw StoppedNode.Failure("\"\(text)\" is not a valid position: expected TERM:INDEX")
      }
      if node.state.isOlder(than: newest) {
        throw StoppedNode.Failure(
          "its data is older (\(node.state.position)) than that of another node (\(text)): let that one "
            + "continue, and use -rejoin here")
      }
    }
    guard let member = node.members.first(where: { $0.name == node.name }) else {
      throw StoppedNode.Failure("\(node.folder) does not say which member of the cluster it belongs to")
    }
    return [member]
  }

  private func moved(_ node: StoppedNode) throws(StoppedNode.Failure) -> [StoppedNode.Member] {
    var members = node.members
    for text in addresses {
      let parts = text.split(separator: "=", maxSplits: 1).map(String.init)
      guard parts.count == 2, parts[1].utf8.contains(UInt8(ascii: ":")) else {
        throw StoppedNode.Failure("\"\(text)\" is not a valid address: expected NAME=HOST:PORT")
      }
      guard let place = members.firstIndex(where: { $0.name == parts[0] }) else {
        throw StoppedNode.Failure("the cluster has no member \"\(parts[0])\"")
      }
      members[place] = StoppedNode.Member(name: parts[0], address: parts[1])
    }
    return members
  }
}
