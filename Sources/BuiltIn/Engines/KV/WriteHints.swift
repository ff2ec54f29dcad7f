internal import EngineAPI
internal import JSONText
internal import Primitives

/// Warnings about writes that succeed, but may not do what a person has meant.
///
/// A client asks for them with the header `X-Coffer-Hints`, so it needs no second request, and other clients do not pay
/// for them. They are sent in headers, and tell only what the caller may read anyway.
enum WriteHints {
  /// Proxies refuse a response with long headers.
  private static let maxItems: Int = 12
  private static let maxNameBytes: Int = 64

  /// - Parameter areas: the folders of the engine that reveal the same as the hint. The caller must have `read` in one.
  static func areWanted(by call: Call, readingOneOf areas: [String]) -> Bool {
    call.headers["x-coffer-hints"] != nil && areas.contains { (try? mayRead($0, call)) == true }
  }

  /// A read that needs an approval does not count.
  private static func mayRead(_ area: String, _ call: Call) throws -> Bool {
    try VersionedSecrets.may(.read, area, call)
      && !call.origin.hasFactors(.read, call.mountPoint + area + call.capture("path"))
  }

  /// The quoted names of the fields that a stored value has, and its successor lacks. Nil if there are none.
  static func droppedFields(of stored: ArraySlice<UInt8>, in value: JSONObject) -> String? {
    let kept = StringSet(value.names)
    let names = (try? JSONText(trusted: Array(stored)).parsed())?.objectValue?.names.filter { !kept.contains($0) } ?? []
    if names.isEmpty { return nil }
    return names.map { "\"\(String(decoding: $0.utf8.prefix(maxNameBytes), as: UTF8.self))\"" }.listed(atMost: maxItems)
  }

  /// The warnings about versions that a request has named, but cannot change.
  /// - Parameter metadata: nil if the secret does not exist.
  static func unchangedVersions(_ numbers: [Int64], of metadata: KeyMetadata?, restores: Bool) -> [String] {
    guard let metadata else { return ["the secret does not exist, so nothing was changed."] }
    let distinct = Set(numbers).sorted()
    let absent = distinct.filter { metadata[$0] == nil }
    let destroyed = distinct.filter { restores && metadata[$0]?.destroyed == true }
    return [(absent, "do not exist"), (destroyed, "are destroyed")].filter { !$0.0.isEmpty }.map { numbers, state in
      "these versions \(state), so they were not changed: \(numbers.map(String.init).listed(atMost: maxItems)). "
        + "\"kv metadata get\" lists all versions."
    }
  }
}
