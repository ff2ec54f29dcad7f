package import AuditAPI
internal import Primitives

/// Reads the lines of a chained log in order and reports all differences to what the server wrote. Its memory does not
/// grow with the log.
package struct ChainVerifier {
  package enum Kind: String, Sendable {
    /// The line does not match its hash.
    case changed
    /// Entries are missing.
    case missing
    /// The entry has a lower number than the one before.
    case reordered
    /// The line has no link.
    case foreign
    /// A new chain begins that does not continue the previous one.
    case restarted
    /// A new chain begins. It names an entry of the previous chain, and the log contains this entry.
    case declaredRestart = "declared_restart"
    /// An entry does not match a digest that was stored elsewhere.
    case anchor
    /// The last line is incomplete, because of a crash or because its end was removed.
    case unfinished
    /// A crash interrupted an entry, and the server recorded this when it continued.
    case torn
    /// Lines before the start of the chain.
    case uncovered

    /// Whether the log can still count as intact.
    package var isRemark: Bool { self == .torn || self == .uncovered || self == .declaredRestart }
  }

  package struct Finding: Sendable, Equatable {
    package let kind: Kind
    /// The index of the file, in the order of reading.
    package let file: Int
    /// Starts at 1.
    package let line: Int
    package let message: String

    package init(kind: Kind, file: Int, line: Int, message: String) {
      self.kind = kind
      self.file = file
      self.line = line
      self.message = message
    }
  }

  private struct Last {
    var id: String
    /// Nil after an invalid line.
    var sequence: Int64?
    var hash: String
  }

  private struct Unlinked {
    let file: Int
    let line: Int
    let fragment: ChainLink.Fragment
    let isWhole: Bool
  }

  private let key: ChainKey
  private let acceptsMissingBeginning: Bool
  private let anchors: [Anchor]
  private let deleted: [DeletedEntries]
  private var isAnchorMissing: [Bool]
  /// Entries with the number of an anchor, but another hash.
  private var mismatches: [(file: Int, line: Int)?]
  private var recent = RecentHashes()
  /// The last line so far is a complete entry without a line feed. This is correct if the next file continues after it.
  private var withoutLineFeed: (file: Int, line: Int)?
  private var file = 0
  private var line = 0
  private var last: Last?
  private var unlinked: Unlinked?
  private var uncovered = 0
  private var beginning: (link: ChainLink, file: Int, line: Int)?
  /// Found since the last call of `take`.
  private var findings: [Finding] = []

  /// The number of entries with links.
  package private(set) var entries = 0
  package private(set) var first: Int64 = 0
  /// The newest entry.
  package private(set) var head: AuditChainHead?

  /// - Parameters:
  ///   - anchors: entries that the log must contain, from digests that were stored elsewhere.
  ///   - deleted: the entries that the server has deleted. The log may begin after them.
  ///   - acceptsMissingBeginning: the log may start in the middle, because old files were deleted.
  package init(
    key: ChainKey, anchors: [Anchor] = [], deleted: [DeletedEntries] = [], acceptsMissingBeginning: Bool = false
  ) {
    self.key = key
    self.anchors = anchors
    self.deleted = deleted
    self.acceptsMissingBeginning = acceptsMissingBeginning
    isAnchorMissing = anchors.map { _ in true }
    mismatches = anchors.map { _ in nil }
  }

  /// The number and the hash of an entry.
  package struct Anchor: Sendable, Equatable {
    package let sequence: Int64
    package let hash: String

    package init(sequence: Int64, hash: String) {
      self.sequence = sequence
      self.hash = hash
    }
  }

  /// Returns what was found since the last call.
  package mutating func take() -> [Finding] {
    defer { findings = [] }
    return findings
  }

  /// The indexes of the anchors that no entry has matched yet.
  package var missingAnchors: [Int] { isAnchorMissing.indices.filter { isAnchorMissing[$0] } }

  /// Call it before the first line of each further file.
  package mutating func nextFile() {
    file &+= 1
    line = 0
  }

  /// - Parameters:
  ///   - bytes: the line without the line feed.
  ///   - isWhole: whether there was a line feed.
  package mutating func read(_ bytes: ArraySlice<UInt8>, isWhole: Bool = true) {
    line &+= 1
    guard let link = ChainLink(line: bytes) else {
      reportMissingLineFeed()
      return readUnlinked(bytes, isWhole)
    }
    if link.previous != last?.hash { reportMissingLineFeed() }
    withoutLineFeed = nil
    checkTorn(link)
    entries &+= 1
    let isValid = link.isKeyed == key.isKeyed && link.isValid(for: bytes, key: key)
    if isValid {
      checkOrder(link)
    } else if link.isKeyed, !key.isKeyed {
      report(.changed, "is hashed with a key, which is needed to check it")
    } else if !link.isKeyed, key.isKeyed {
      report(.changed, "is hashed without the key")
    } else {
      report(.changed, "is not as it was written")
    }
    last = Last(id: link.id, sequence: isValid ? link.sequence : nil, hash: link.hash)
    if isValid {
      head = link.head
      recent.add(link.head)
      matchAnchors(link.sequence, link.hash)
    }
    if !isWhole { withoutLineFeed = (file, line) }
  }

  private mutating func reportMissingLineFeed() {
    guard let (file, line) = withoutLineFeed else { return }
    withoutLineFeed = nil
    report(.unfinished, "has no line feed at its end: a crash, or the end was cut", file, line)
  }

  /// Call it once, after the last line.
  package mutating func finish() {
    reportMissingLineFeed()
    if let remaining = unlinked {
      unlinked = nil
      if remaining.isWhole {
        reportForeign(remaining)
      } else {
        report(.unfinished, "is not whole: a crash, or the end was cut", remaining.file, remaining.line)
      }
    }
    if let beginning { checkBeginning(beginning.link, beginning.file, beginning.line) }
    if last == nil { report(.foreign, "there is no entry with a link", file, 0) }
    for (index, anchor) in anchors.enumerated() where isAnchorMissing[index] {
      if let (file, line) = mismatches[index] {
        report(.anchor, "is entry \(anchor.sequence), but does not match the given digest", file, line)
      } else {
        report(.anchor, "entry \(anchor.sequence) of the given digest is missing", file, line)
      }
    }
  }

  /// Checks a log whose first entry is not the start of a chain.
  private mutating func checkBeginning(_ link: ChainLink, _ file: Int, _ line: Int) {
    let before = link.follows ?? AuditChainHead(id: link.id, sequence: link.sequence &- 1, hash: link.previous)
    let isAnchored = anchors.contains { $0.sequence == before.sequence && $0.hash == before.hash }
    matchAnchors(before.sequence, before.hash)
    let wasDeleted = deleted.contains { $0.cover(before, ofPreviousChain: link.follows != nil) }
    if isAnchored || wasDeleted || acceptsMissingBeginning { return }
    let message =
      link.follows == nil
      ? "is entry \(link.sequence); the entries before it are missing"
      : "begins a chain after entry \(before.sequence) of another one, which is missing"
    report(.missing, message, file, line)
  }

  // MARK: One line

  private mutating func readUnlinked(_ bytes: ArraySlice<UInt8>, _ isWhole: Bool) {
    if let before = unlinked { reportForeign(before) }
    unlinked = nil
    if last == nil, isWhole, bytes.last == UInt8(ascii: "}") {
      if uncovered == 0 { report(.uncovered, "is before the start of the chain, so no hash covers it") }
      uncovered &+= 1
      return
    }
    unlinked = Unlinked(file: file, line: line, fragment: ChainLink.Fragment(bytes), isWhole: isWhole)
  }

  /// A line without a link must be the one that this line reports as torn. Otherwise it does not belong to the log.
  private mutating func checkTorn(_ link: ChainLink) {
    let before = unlinked
    unlinked = nil
    if let before {
      if link.torn == before.fragment {
        report(.torn, "was torn by a crash; the log continues on the next line", before.file, before.line)
      } else {
        reportForeign(before)
      }
    } else if link.torn != nil, last != nil {
      report(.missing, "continues after a torn line that is missing")
    }
  }

  private mutating func checkOrder(_ link: ChainLink) {
    guard let last else {
      first = link.sequence
      if !link.begins || link.follows != nil { beginning = (link, file, line) }
      return
    }
    if link.id != last.id {
      if let follows = link.follows { return checkRestart(after: follows, last) }
      let message =
        link.begins ? "begins a new chain: the server did not find the previous one" : "belongs to another chain"
      return report(.restarted, message)
    }
    guard let sequence = last.sequence else {
      if link.previous != last.hash { report(.missing, "does not continue the previous line") }
      return
    }
    if link.sequence <= sequence {
      report(.reordered, "is entry \(link.sequence), but comes after entry \(sequence)")
    } else if link.sequence > sequence &+ 1 {
      let missing = link.sequence &- sequence &- 1
      let range = missing == 1 ? "entry \(sequence &+ 1) is" : "entries \(sequence &+ 1) to \(link.sequence &- 1) are"
      report(.missing, "is entry \(link.sequence): \(range) missing")
    } else if link.previous != last.hash {
      report(.missing, "continues another entry \(sequence) than the previous one")
    }
  }

  /// After a crash, the server knows an entry of the previous chain, but not whether it was the last one.
  private mutating func checkRestart(after expected: AuditChainHead, _ last: Last) {
    guard expected.id == last.id else { return report(.restarted, "begins a new chain after one that is missing") }
    if let sequence = last.sequence, sequence < expected.sequence {
      return report(
        .missing,
        "begins a new chain after entry \(expected.sequence) of the previous one, which ends with entry \(sequence)")
    }
    guard recent.contains(expected) else {
      return report(.restarted, "begins a new chain after another entry \(expected.sequence) than the one in the log")
    }
    report(
      .declaredRestart,
      "begins a new chain: after a crash, the server did not find the end of the previous one, which is complete up to entry "
        + "\(expected.sequence); the last of its later entries may be missing")
  }

  /// Other chains in the log may have an entry with the same number.
  private mutating func matchAnchors(_ sequence: Int64, _ hash: String) {
    for (index, anchor) in anchors.enumerated() where anchor.sequence == sequence && isAnchorMissing[index] {
      if anchor.hash == hash {
        isAnchorMissing[index] = false
      } else {
        mismatches[index] = mismatches[index] ?? (file, line)
      }
    }
  }

  private mutating func reportForeign(_ line: Unlinked) {
    report(.foreign, "is not an entry of the chain", line.file, line.line)
  }

  private mutating func report(_ kind: Kind, _ message: String, _ file: Int? = nil, _ line: Int? = nil) {
    findings.append(Finding(kind: kind, file: file ?? self.file, line: line ?? self.line, message: message))
  }
}
