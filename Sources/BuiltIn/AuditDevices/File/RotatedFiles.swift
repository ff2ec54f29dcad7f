internal import AuditAPI
internal import AuditChain
internal import Primitives

/// The end of the chain in a file.
struct ChainEnd {
  var head: AuditChainHead?
  /// An incomplete entry after `head`.
  var fragment: ChainLink.Fragment?

  init(_ tail: FileTail) {
    head = tail.line.flatMap { ChainLink(line: $0) }?.head
    if tail.fragment.isEmpty { return }
    // Only the line feed is missing.
    if let complete = ChainLink(line: tail.fragment) { head = complete.head } else { fragment = .init(tail.fragment) }
  }
}

/// The files that log rotation has renamed: files in the same folder whose names begin with the log's name, such as
/// `audit.log.1`.
struct RotatedFiles {
  let path: String

  /// Only the files that changed last are searched.
  private static let maxFiles = 64

  /// The end of the file that contains the given entry or later ones, and goes furthest. Nil if there is none. Only
  /// entries with a valid hash count, so nobody can redirect the chain without its key.
  func end(after entry: AuditChainHead, _ key: ChainKey) -> ChainEnd? {
    var latest: ChainEnd?
    for path in newest {
      guard let file = try? AppendedFile(reading: path), file.isRegular, let tail = try? file.tail() else { continue }
      let end = ChainEnd(tail)
      guard let head = end.head, head == entry || (head.id == entry.id && head.sequence > entry.sequence),
        latest?.head.map({ $0.sequence < head.sequence }) ?? true, Self.isValid(tail, key)
      else { continue }
      latest = end
    }
    return latest
  }

  private static func isValid(_ tail: FileTail, _ key: ChainKey) -> Bool {
    for line in [tail.fragment, tail.line ?? []] {
      if let link = ChainLink(line: line) { return link.isValid(for: line, key: key) }
    }
    return false
  }

  /// Sorted by the time of the last change.
  private var newest: [String] {
    LogFolder(log: path).files.sorted { $0.changed > $1.changed }.prefix(Self.maxFiles).map(\.path)
  }
}
