internal import AuditChain
internal import CommandFramework
internal import Primitives

/// Separates the logs of several nodes. The files of one log share a chain, or a later chain names the earlier one.
enum NodeLogs {
  private struct Log {
    var files: [String]
    /// The IDs of the chains.
    var chains: StringSet
  }

  static func separated(_ paths: [String], _ environment: CommandEnvironment) throws(CommandFailure) -> [[String]] {
    if paths.contains("-") { throw .local("Standard input cannot contain the logs of several nodes") }
    var logs: [Log] = []
    for path in paths {
      var log = Log(files: [path], chains: try chains(of: path, environment))
      for other in logs where !other.chains.isDisjoint(with: log.chains) {
        log.files = other.files + log.files
        log.chains.formUnion(other.chains)
      }
      logs.removeAll { !$0.chains.isDisjoint(with: log.chains) }
      logs.append(log)
    }
    return logs.map(\.files)
  }

  private static func chains(of path: String, _ environment: CommandEnvironment) throws(CommandFailure) -> StringSet {
    var chains: StringSet = []
    try environment.lines(of: path) { line in
      guard case .whole(let bytes) = line, let link = ChainLink(line: bytes) else { return true }
      chains.insert(link.id)
      if let previous = link.follows { chains.insert(previous.id) }
      return true
    }
    return chains
  }
}
