internal import Files
internal import Glibc
internal import Kernel
internal import PluginAPI
internal import Primitives
internal import ServerProblems

/// Finds the plugins in use that this node could not start. Only the leader runs plugins, so a program that a standby
/// lacks would otherwise show only at a failover.
///
/// Checking a program reads all of it. So a result stays until the file's status changes, or until it is old.
final class PluginCheck: Sendable {
  private struct Result {
    let entry: PluginEntry
    let fileStatus: [Int64]
    let obstacle: String?
    let expiry: Deadline
  }

  private let host: (any PluginHost)?
  private let folder: String?
  private let results: Locked<[Result]> = Locked([])

  init(host: (any PluginHost)?, folder: String?) {
    self.host = host
    self.folder = folder
  }

  /// Only one thread calls it.
  func run(for node: Node) {
    node.problemList.run(.plugins) {
      guard let host else { return .complete([]) }
      guard let entries = node.pluginsInUse else { return .partial([]) }
      let earlier = results.withLock { $0 }
      let current = entries.map { result(for: $0, host, earlier) }
      results.withLock { $0 = current }
      return .complete(current.compactMap(Self.problem))
    }
  }

  private func result(for entry: PluginEntry, _ host: any PluginHost, _ earlier: [Result]) -> Result {
    let status = fileStatus(entry.command)
    if let known = earlier.first(where: { $0.entry == entry && $0.fileStatus == status && !$0.expiry.hasPassed }) {
      return known
    }
    let obstacle = host.obstacle(to: entry)
    // An obstacle can also end without a change of the file, such as one in the permissions of its folder.
    let lifetime: TimeSpan = obstacle == nil ? .minutes(30) : .minutes(1)
    return Result(entry: entry, fileStatus: status, obstacle: obstacle, expiry: Deadline(after: lifetime))
  }

  /// Changes with the file's content, owner and mode. Empty if there is no such file.
  private func fileStatus(_ command: String) -> [Int64] {
    guard let folder, let status = File.status(folder + "/" + command) else { return [] }
    return [
      Int64(truncatingIfNeeded: status.st_ino), Int64(status.st_size), Int64(status.st_ctim.tv_sec),
      Int64(status.st_ctim.tv_nsec),
    ]
  }

  private static func problem(_ result: Result) -> ServerProblem? {
    let entry = result.entry
    let name = [entry.type.rawValue, entry.name, entry.versionText].filter { !$0.isEmpty }.joined(separator: "/")
    return result.obstacle.map { ServerProblem(.pluginMissing, "the plugin \(name) could not start: \($0)", of: name) }
  }
}
