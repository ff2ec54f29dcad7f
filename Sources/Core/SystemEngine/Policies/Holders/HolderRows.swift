internal import JSONText
internal import Primitives

/// The rows of a report. Holders beyond the limit of their kind are only counted, so their rows are never built.
struct HolderRows {
  static let maxOfKind: Int = 2000

  private(set) var rows: [JSONValue] = []
  private var listed: [PolicyHolder.Kind: Int] = [:]
  private var omitted: [PolicyHolder.Kind: Int] = [:]

  mutating func add(_ kind: PolicyHolder.Kind, row: () throws -> JSONObject) rethrows {
    guard listed[kind, default: 0] < Self.maxOfKind else { return omit(kind) }
    listed[kind, default: 0] += 1
    rows.append(.object(try row()))
  }

  mutating func omit(_ kind: PolicyHolder.Kind) { omitted[kind, default: 0] += 1 }

  var gaps: [String] {
    omitted.map { kind, count in
      let shown = listed[kind, default: 0]
      return "Only \(shown) of \(shown + count) holders of the kind \"\(kind.rawValue)\" are listed."
    }.sorted()
  }
}
