internal import Primitives

/// The paths that one or several patterns of rules have in common.
struct PathRegion: Hashable, Sendable {
  private enum Segment: Hashable {
    case literal([UInt8])
    /// One segment that begins with these bytes.
    case any([UInt8])

    var bytes: [UInt8] {
      switch self {
      case .literal(let bytes), .any(let bytes): bytes
      }
    }

    func intersection(_ other: Segment) -> Segment? {
      switch (self, other) {
      case (.literal(let mine), .literal(let theirs)): mine == theirs ? self : nil
      case (.literal(let mine), .any(let start)): mine.starts(with: start) ? self : nil
      case (.any, .literal): other.intersection(self)
      case (.any(let mine), .any(let theirs)):
        mine.starts(with: theirs) ? self : theirs.starts(with: mine) ? other : nil
      }
    }
  }

  private static let slash: UInt8 = UInt8(ascii: "/")
  /// Stands for a name that no rule mentions.
  private static let unnamed: [UInt8] = Array("~any~".utf8)

  private let segments: [Segment]
  /// Whether any number of further segments can follow. The last one is then an `any`.
  private let isOpen: Bool

  private init(segments: [Segment], isOpen: Bool) {
    self.segments = segments
    self.isOpen = isOpen
  }

  init(_ pattern: PolicyPath) {
    var segments: [Segment]
    switch pattern {
    case .exact(let path), .prefix(let path):
      segments = path.split(separator: Self.slash, omittingEmptySubsequences: false).map { .literal(Array($0)) }
      if case .prefix = pattern { isOpen = true } else { isOpen = false }
    case .segments(let written, let isOpen):
      segments = written.map { if case .literal(let bytes) = $0 { .literal(bytes) } else { .any([]) } }
      self.isOpen = isOpen
    }
    if isOpen, let last = segments.popLast() { segments.append(.any(last.bytes)) }
    self.segments = segments
  }

  var depth: Int { segments.count }
  var isOnePath: Bool { segments.allSatisfy { if case .literal = $0 { true } else { false } } }

  func intersection(_ other: PathRegion) -> PathRegion? {
    if depth > other.depth { return other.intersection(self) }
    guard isOpen || depth == other.depth else { return nil }
    var common: [Segment] = []
    for (mine, theirs) in zip(segments, other.segments) {
      guard let segment = mine.intersection(theirs) else { return nil }
      common.append(segment)
    }
    return PathRegion(segments: common + other.segments.dropFirst(depth), isOpen: isOpen && other.isOpen)
  }

  func contains(_ other: PathRegion) -> Bool { intersection(other) == other }

  /// One path of each depth up to `maxDepth`. Of the patterns of that depth, only those match it that contain all such
  /// paths of the region.
  func samples(maxDepth: Int) -> [String] {
    let names: [[UInt8]] = segments.map { if case .any(let start) = $0 { start + Self.unnamed } else { $0.bytes } }
    return (0...(isOpen ? max(0, maxDepth - depth) : 0)).map {
      Self.joined(names + repeatElement(Self.unnamed, count: $0))
    }
  }

  /// The folder whose contents the region is. Its list can have another rule than its contents.
  var folder: PathRegion? {
    guard isOpen, depth > 1, segments.last == .any([]) else { return nil }
    return PathRegion(segments: segments.dropLast() + [.literal([])], isOpen: false)
  }

  /// In the syntax of policies. A `+` behind other characters stands for the rest of that segment.
  var text: String {
    Self.joined(
      segments.enumerated().map { index, segment in
        guard case .any(let start) = segment else { return segment.bytes }
        return start + [UInt8(ascii: isOpen && index == depth - 1 ? "*" : "+")]
      })
  }

  /// Whether a rule with `text` as its path matches exactly this region.
  var isPattern: Bool {
    segments.enumerated().allSatisfy { index, segment in
      if segment.bytes.contains(where: "*+{}".utf8.contains) { return false }
      guard case .any(let start) = segment else { return true }
      return start.isEmpty || isOpen && index == depth - 1
    }
  }

  private static func joined(_ names: [[UInt8]]) -> String {
    String(decoding: Array(names.joined(separator: [slash])), as: UTF8.self)
  }
}
