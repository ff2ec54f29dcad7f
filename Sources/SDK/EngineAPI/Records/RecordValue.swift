package import JSONText
package import Primitives
package import SecretMemory

/// A type that a `Record` can store and show.
package protocol RecordValue: Sendable {
  /// Nil if the stored value is damaged.
  static func decoded(_ json: JSONValue, _ units: StoredUnits) -> Self?
  func stored(_ units: StoredUnits) -> JSONValue
  /// The value in a response.
  var shown: JSONValue { get }
}

extension RecordValue {
  package func stored(_ units: StoredUnits) -> JSONValue { shown }
}

/// How a record stores durations and times.
package struct StoredUnits: Sendable {
  package enum Durations: Sendable { case nanoseconds, seconds }
  package enum Times: Sendable { case nanoseconds, seconds, rfc3339 }

  let durations: Durations
  let times: Times
}

extension String: RecordValue {
  package static func decoded(_ json: JSONValue, _ units: StoredUnits) -> String? { json.stringValue }
  package var shown: JSONValue { .string(self) }
}

extension Bool: RecordValue {
  package static func decoded(_ json: JSONValue, _ units: StoredUnits) -> Bool? { json.boolValue }
  package var shown: JSONValue { .bool(self) }
}

extension Int64: RecordValue {
  package static func decoded(_ json: JSONValue, _ units: StoredUnits) -> Int64? { json.int64Value }
  package var shown: JSONValue { .int(self) }
}

extension Int: RecordValue {
  package static func decoded(_ json: JSONValue, _ units: StoredUnits) -> Int? { json.int64Value.map { Int($0) } }
  package var shown: JSONValue { .int(self) }
}

extension Double: RecordValue {
  package static func decoded(_ json: JSONValue, _ units: StoredUnits) -> Double? { json.numberValue?.double }
  package var shown: JSONValue {
    self == rounded() && magnitude < 1e15 ? .int(Int64(self)) : .number(JSONNumber(text: "\(self)"))
  }
}

extension JSONObject: RecordValue {
  package static func decoded(_ json: JSONValue, _ units: StoredUnits) -> JSONObject? { json.objectValue }
  package var shown: JSONValue { .object(self) }
}

extension AddressBlock: RecordValue {
  package static func decoded(_ json: JSONValue, _ units: StoredUnits) -> AddressBlock? {
    json.stringValue.flatMap { AddressBlock($0) }
  }
  package var shown: JSONValue { .string(description) }
}

extension TimeSpan: RecordValue {
  package static func decoded(_ json: JSONValue, _ units: StoredUnits) -> TimeSpan? {
    json.int64Value.map { units.durations == .seconds ? .seconds($0) : TimeSpan(nanoseconds: $0) }
  }
  package func stored(_ units: StoredUnits) -> JSONValue { .int(units.durations == .seconds ? seconds : nanoseconds) }
  package var shown: JSONValue { .int(seconds) }
}

extension Timestamp: RecordValue {
  package static func decoded(_ json: JSONValue, _ units: StoredUnits) -> Timestamp? {
    switch units.times {
    case .nanoseconds: json.int64Value.map { Timestamp(nanoseconds: $0) }
    case .seconds: json.int64Value.map { Timestamp(seconds: $0) }
    case .rfc3339: json.stringValue.flatMap { Timestamp(rfc3339: $0) }
    }
  }
  package func stored(_ units: StoredUnits) -> JSONValue {
    units.times == .rfc3339 ? shown : .int(units.times == .seconds ? seconds : nanoseconds)
  }
  package var shown: JSONValue { .string(rfc3339) }
}

/// A secret text. Other bytes need `storedAsHex`.
extension SecretBytes: RecordValue {
  package static func decoded(_ json: JSONValue, _ units: StoredUnits) -> SecretBytes? {
    json.stringValue.map { SecretBytes(copying: $0.utf8) }
  }
  package func stored(_ units: StoredUnits) -> JSONValue { .string(withBytes { String(decoding: $0, as: UTF8.self) }) }
  package var shown: JSONValue { .null }
}

extension ValueDeclaration where Value == SecretBytes {
  /// For a secret that need not be a text.
  @discardableResult package func storedAsHex() -> Self {
    stored(
      encode: { secret in .string(secret.withBytes { Hex.encode($0) }) },
      decode: { json in json.stringValue.flatMap(Hex.decode).map { SecretBytes(copying: $0) } })
  }
}

extension Optional: RecordValue where Wrapped: RecordValue {
  package static func decoded(_ json: JSONValue, _ units: StoredUnits) -> Wrapped?? {
    json.isNull ? .some(.none) : Wrapped.decoded(json, units).map { .some($0) }
  }
  package func stored(_ units: StoredUnits) -> JSONValue { map { $0.stored(units) } ?? .null }
  package var shown: JSONValue { map { $0.shown } ?? .null }
}

extension Array: RecordValue where Element: RecordValue {
  package static func decoded(_ json: JSONValue, _ units: StoredUnits) -> [Element]? {
    guard let items = json.arrayValue else { return nil }
    let elements = items.compactMap { Element.decoded($0, units) }
    return elements.count == items.count ? elements : nil
  }
  package func stored(_ units: StoredUnits) -> JSONValue { .array(map { $0.stored(units) }) }
  package var shown: JSONValue { .array(map { $0.shown }) }
}

extension StringMap: RecordValue where Value: RecordValue {
  package static func decoded(_ json: JSONValue, _ units: StoredUnits) -> StringMap? {
    guard let members = json.objectValue?.members else { return nil }
    var map: StringMap = [:]
    for member in members {
      guard let value = Value.decoded(member.value, units) else { return nil }
      map[member.name] = value
    }
    return map
  }
  package func stored(_ units: StoredUnits) -> JSONValue { object { $0.stored(units) } }
  package var shown: JSONValue { object { $0.shown } }

  private func object(_ json: (Value) -> JSONValue) -> JSONValue {
    .object(JSONObject(members: map { JSONObject.Member(name: $0.key, value: json($0.value)) }).sorted)
  }
}
