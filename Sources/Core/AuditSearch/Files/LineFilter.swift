internal import CByteSearch
internal import Primitives

/// Rules out lines by their bytes, because parsing a line takes a hundred times as long. It passes every line that can
/// match, and the query decides.
struct LineFilter {
  /// A line needs one text of each group.
  private var groups: [[[UInt8]]] = []
  /// A line needs all of these, in either case.
  private var words: [[UInt8]] = []
  /// A line needs one of these, in either case.
  private var subjects: [[UInt8]] = []
  private static let omission: [UInt8] = Array("\"omitted\"".utf8)

  init(_ query: AuditQuery, paths: [String], show: ActivityFilter) {
    // The namespace is in another member than the rest of a path.
    let names = paths.map { Self.literals(in: String($0.split(separator: "/").last ?? "")).first ?? [] }
    let types = query.type.isEmpty ? [] : ([query.type] + AuditEntry.finalPaths).map { "\"\($0)\"" }
    let denials = query.isDenied ? ActivityFilter.refusals.markers : []
    groups = [names, Array(Self.literals(in: query.entityID).prefix(1))]
    for texts in [types, denials, show.markers] { groups.append(texts.map { Array($0.utf8) }) }
    groups.removeAll { $0.isEmpty || $0.contains { $0.isEmpty } }
    words = query.words.flatMap { Self.literals(in: $0) }
    subjects = query.subjects.map { Self.literals(in: $0.name.string).first ?? [] }
    if subjects.contains(where: \.isEmpty) { subjects = [] }
  }

  func passes(_ line: UnsafeRawBufferPointer) -> Bool {
    // The parser counts what is no entry.
    if line.last != UInt8(ascii: "}") { return true }
    for group in groups where !group.contains(where: { Self.has($0, in: line) }) { return false }
    if words.isEmpty && subjects.isEmpty { return true }
    let lowered = line.map { (byte: UInt8) -> UInt8 in byte &- 65 < 26 ? byte | 32 : byte }
    return lowered.withUnsafeBytes { line in
      (subjects.isEmpty || subjects.contains { Self.has($0, in: line) })
        && (words.allSatisfy { Self.has($0, in: line) } || Self.has(Self.omission, in: line))
    }
  }

  /// The parts between slashes that JSON never escapes, the last one first, because it is the rarest in a path.
  private static func literals(in text: String) -> [[UInt8]] {
    let separators = Array("/\\\"<>&'".utf8)
    let parts = Array(text.utf8).split { $0 < 0x20 || $0 > 0x7E || separators.contains($0) }
    return parts.reversed().map { Array($0) }
  }

  private static func has(_ text: [UInt8], in line: UnsafeRawBufferPointer) -> Bool {
    guard let start = line.baseAddress else { return false }
    return coffer_find_bytes(start, line.count, text, text.count) != nil
  }
}
