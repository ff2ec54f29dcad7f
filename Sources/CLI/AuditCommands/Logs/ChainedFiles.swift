internal import AuditChain
internal import AuditSearch
internal import CommandFramework
internal import JSONText
internal import Primitives

/// Sorts the files of a log in the order in which they were written, by the first link of each file.
enum ChainedFiles {
  private struct File {
    let path: String
    let chain: String
    let sequence: Int64
    let time: Timestamp
  }

  /// If the first lines contain no link, the file has no chain.
  private static let maxLinesToFirstLink = 1000

  static func inOrder(_ paths: [String], _ environment: CommandEnvironment) throws(CommandFailure) -> [String] {
    if paths.count < 2 { return paths }
    if paths.contains("-") { throw .local("Standard input cannot be combined with other files") }
    var files: [File] = []
    for path in paths { files.append(try firstLink(of: path, environment)) }
    // Chains are sorted by their oldest file, because sequence numbers can be compared only within a chain.
    var chainStarts: StringMap<Timestamp> = [:]
    for file in files { chainStarts[file.chain] = min(chainStarts[file.chain] ?? file.time, file.time) }
    func key(_ file: File) -> (Int64, String, Int64) {
      (file.chain.isEmpty ? .min : chainStarts[file.chain]?.nanoseconds ?? 0, file.chain, file.sequence)
    }
    return files.sorted { key($0) < key($1) }.map(\.path)
  }

  private static func firstLink(of path: String, _ environment: CommandEnvironment) throws(CommandFailure) -> File {
    var found = File(path: path, chain: "", sequence: 0, time: Timestamp(nanoseconds: .min))
    var count = 0
    try environment.lines(of: path) { line in
      count += 1
      guard case .whole(let bytes) = line, let link = ChainLink(line: bytes) else { return count < maxLinesToFirstLink }
      found = File(path: path, chain: link.id, sequence: link.sequence, time: time(of: bytes))
      return false
    }
    return found
  }

  private static func time(of line: ArraySlice<UInt8>) -> Timestamp {
    AuditEntry(line: line)?.time ?? Timestamp(nanoseconds: .min)
  }
}
