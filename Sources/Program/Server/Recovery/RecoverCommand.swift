internal import ClusterNode
internal import CommandFramework
internal import JSONText
internal import Primitives
internal import RaftStore

/// `coffer operator recover`: repairs a cluster that cannot recover by itself, by working on its nodes' data folders.
struct RecoverCommand: Command {
  private static let alone = Flag<Bool>(
    "alone", "Let the node continue without the others, which are lost. They can join again as new nodes.")
  private static let addresses = Flag<[String]>(
    "address", "NAME=HOST:PORT, the new cluster address of a member. Repeat it for all that have moved.")
  private static let rejoin = Flag<Bool>(
    "rejoin", "Move the data aside, so that the node gets the data of its cluster again.")
  private static let salvage = Flag<Bool>(
    "salvage", "Keep what is readable in the damaged state database or log of a single node. The rest is lost.")
  private static let newest = Flag<String>(
    "newest", "Newest position that this command has shown for the other nodes. Refuses to let an older node continue.")

  let words = ["operator", "recover"]
  let synopsis = "Repair a cluster that has lost most of its nodes or their addresses"
  let usage = "FOLDER ..."
  let details = """
    Shows the state of data folders. Run it on each node, and compare the
    positions: the highest one is the newest.

        $ coffer operator recover /var/lib/coffer

    Most nodes are lost: let the newest node that is left continue alone.

        $ coffer operator recover -alone -newest=7:1234 /var/lib/coffer

    A volume is damaged or was restored from a backup: let its node get the data of the cluster again.

        $ coffer operator recover -rejoin /var/lib/coffer

    All nodes have new addresses: run this on each node.

        $ coffer operator recover -address=node1=10.0.0.1:8201 -address=node2=10.0.0.2:8201 /var/lib/coffer

    The data of a single node is damaged, and there is no snapshot: keep what is readable.

        $ coffer operator recover -salvage /var/lib/coffer

    Each change takes effect when the node starts. Beside a running server, as in a pod, the command
    leaves its order for the next start within 15 minutes.

    -salvage keeps readable values, and log entries up to the first gap. It cannot rebuild a lost state
    from the log. If the log was lost after a crash, partly written secrets can return 500. A symlinked
    log becomes a folder. If damaged values are left in the data, the command exits with status 2.
    """
  let arity = Arity.atLeast(1)
  let sharedFlags: SharedFlags = [.client, .format]
  let flags: [any AnyFlag] = [Self.alone, Self.addresses, Self.rejoin, Self.salvage, Self.newest]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let asked: [(RecoveryOrder.Change, Bool)] = [
      (.alone, call[Self.alone]), (.rejoin, call[Self.rejoin]), (.address, !call[Self.addresses].isEmpty),
      (.salvage, call[Self.salvage]),
    ]
    let changes = asked.filter(\.1).map(\.0)
    if changes.count(where: { $0 != .salvage }) > 1 { throw .local("Use only one of -alone, -rejoin and -address") }
    if changes.count > 1 { throw .local("-salvage cannot be combined with another change") }
    let folders = call.arguments.map(call.environment.expanded)
    guard let change = changes.first else {
      var nodes: [StoppedNode] = []
      do throws(StoppedNode.Failure) { for folder in folders { nodes.append(try StoppedNode(folder: folder)) } } catch {
        throw .local("Error reading the data folder: \(error)")
      }
      return show(nodes, output)
    }
    guard folders.count == 1 else { throw .local("A change needs the folder of one node") }
    let order = RecoveryOrder(
      change: change, addresses: call[Self.addresses], newest: call.given(Self.newest))
    guard StoppedNode.isRunning(folders[0]) else {
      return output.line(try order.perform(in: folders[0]).joined(separator: "\n"))
    }
    try order.leave(in: folders[0], now: call.environment.clock.now())
    output.line(
      "A server uses this folder, so nothing has changed yet. Restart it, or delete its pod, within "
        + "\(RecoveryOrder.lifetime.seconds / 60) minutes. Its log then shows the result.")
  }

  // MARK: Showing

  private func show(_ nodes: [StoppedNode], _ output: Output) {
    if !output.isTable {
      return output.structured(
        .array(
          nodes.map { node in
            [
              "folder": .string(node.folder), "node": node.name.map { JSONValue.string($0) } ?? .null,
              "term": .int(node.state.last.term), "index": .int(node.state.last.index),
              "last_change": .string(node.state.lastChange.rfc3339),
              "members": .array(node.members.map { ["node": .string($0.name), "address": .string($0.address)] }),
            ]
          }))
    }
    let newest = nodes.max { $0.state.isOlder(than: $1.state.last) }
    for (place, node) in nodes.enumerated() {
      let members = node.members.map { "\($0.name) (\($0.address))" }.joined(separator: ", ")
      let isOld = newest.map { node.state.isOlder(than: $0.state.last) } ?? false
      let rows = [
        ("Folder", node.folder), ("Node", node.name ?? "n/a"),
        ("Position", node.state.position + (isOld ? " (older)" : "")),
        ("Last Change", node.state.lastChange.rfc3339), ("Members", members.isEmpty ? "none: a single node" : members),
      ]
      output.line((place > 0 ? "\n" : "") + Table.keyValue(rows))
    }
  }
}
