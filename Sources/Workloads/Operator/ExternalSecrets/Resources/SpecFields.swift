internal import JSONText
internal import Primitives

/// Reads the fields of a resource. The API server has already checked their types, so a field of another type counts as
/// missing. An empty text does, too, as in Go.
extension JSONObject {
  func text(_ name: String) -> String? { self[name]?.stringValue.flatMap { $0.isEmpty ? nil : $0 } }
  func flag(_ name: String) -> Bool { self[name]?.boolValue ?? false }
  func object(_ name: String) -> JSONObject? { self[name]?.objectValue }
  func objects(_ name: String) -> [JSONObject] { self[name]?.arrayValue?.compactMap(\.objectValue) ?? [] }
  func texts(_ name: String) -> [String] { self[name]?.arrayValue?.compactMap(\.stringValue) ?? [] }
  func textMap(_ name: String) -> StringMap<String> {
    StringMap(
      (self[name]?.objectValue?.members ?? []).compactMap { member in
        member.value.stringValue.map { (member.name, $0) }
      }, uniquingKeysWith: { $1 })
  }

  /// One of the values of an enumeration whose raw values are the API's.
  func choice<Choice: RawRepresentable & CaseIterable>(
    _ name: String, default fallback: Choice
  ) throws(SyncFailure) -> Choice where Choice.RawValue == String {
    guard let text = text(name) else { return fallback }
    guard let choice = Choice(rawValue: text) else {
      let allowed = Choice.allCases.map(\.rawValue).joined(separator: ", ")
      throw SyncFailure("\(name): \"\(text)\" is not one of \(allowed)")
    }
    return choice
  }

  func duration(_ name: String) throws(SyncFailure) -> TimeSpan? {
    if let seconds = self[name]?.int64Value { return .seconds(seconds) }
    guard let text = text(name) else { return nil }
    guard let span = TimeSpan(go: text) else {
      throw SyncFailure("\(name): \"\(text)\" is not a duration; write for example 30s, 15m or 1h")
    }
    return span
  }
}
