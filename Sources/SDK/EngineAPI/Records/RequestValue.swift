package import JSONText
package import Primitives
package import SecretMemory

/// A type that requests can set in a `Record`.
package protocol RequestValue: RecordValue {
  /// The type in a request.
  associatedtype Sent: Sendable

  static func field(_ name: String, _ help: String) -> Field<Sent>

  /// - Parameter name: that of the field, for errors.
  static func parsed(_ sent: Sent, of name: String) throws -> Self
}

extension RequestValue where Sent == Self {
  package static func parsed(_ sent: Sent, of name: String) -> Self { sent }
}

extension String: RequestValue {
  package static func field(_ name: String, _ help: String) -> Field<String> { .string(name, help) }
}

extension Bool: RequestValue {
  package static func field(_ name: String, _ help: String) -> Field<Bool> { .bool(name, help) }
}

extension Int64: RequestValue {
  package static func field(_ name: String, _ help: String) -> Field<Int64> { .int(name, help) }
}

extension Double: RequestValue {
  package static func field(_ name: String, _ help: String) -> Field<Double> { .double(name, help) }
}

extension TimeSpan: RequestValue {
  package static func field(_ name: String, _ help: String) -> Field<TimeSpan> { .duration(name, help) }
}

extension JSONObject: RequestValue {
  package static func field(_ name: String, _ help: String) -> Field<JSONObject> { .object(name, help) }
}

extension Array: RequestValue where Element == String {
  package static func field(_ name: String, _ help: String) -> Field<[String]> { .commaStrings(name, help) }
}

extension StringMap: RequestValue where Value == String {
  package static func field(_ name: String, _ help: String) -> Field<StringMap<String>> { .keyValues(name, help) }
}

extension SecretBytes: RequestValue {
  package static func field(_ name: String, _ help: String) -> Field<String> { .string(name, help, secret: true) }
  package static func parsed(_ sent: String, of name: String) -> SecretBytes { SecretBytes(copying: sent.utf8) }
}

/// Nil until a request sets it.
extension Optional: RequestValue where Wrapped: RequestValue {
  package static func field(_ name: String, _ help: String) -> Field<Wrapped.Sent> { Wrapped.field(name, help) }
  package static func parsed(_ sent: Wrapped.Sent, of name: String) throws -> Wrapped? {
    try Wrapped.parsed(sent, of: name)
  }
}

/// An enum whose raw values are the texts of requests, responses and the storage.
package protocol Choice: RequestValue, CaseIterable, RawRepresentable where RawValue == String, Sent == String {}

extension Choice {
  static func named(_ text: String) -> Self? { allCases.first { $0.rawValue == text } }

  package static func decoded(_ json: JSONValue, _ units: StoredUnits) -> Self? { json.stringValue.flatMap(named) }
  package var shown: JSONValue { .string(rawValue) }

  package static func field(_ name: String, _ help: String) -> Field<String> {
    Field.string(name, help).offering(allCases.map(\.rawValue))
  }

  package static func parsed(_ sent: String, of name: String) throws -> Self {
    if let choice = named(sent) { return choice }
    throw EngineError.invalid("invalid \(name), must be one of: " + allCases.map(\.rawValue).joined(separator: ", "))
  }
}
