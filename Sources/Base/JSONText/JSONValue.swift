internal import Primitives

/// A JSON value (RFC 8259). Numbers keep their source text, so they are never converted to floating point implicitly.
package enum JSONValue: Sendable, Equatable {
  case null
  case bool(Bool)
  case number(JSONNumber)
  case string(String)
  case array([JSONValue])
  case object(JSONObject)
}

/// A number as written. Two numbers are equal if their texts are equal.
package struct JSONNumber: Sendable, Hashable {
  package let text: String

  /// - Parameter text: must be a JSON number. This is not checked.
  package init(text: String) { self.text = text }
  package init(_ value: some BinaryInteger) { text = String(value) }

  /// Nil if the text is not an integer that fits. `1.0` and `1e3` are not integers here.
  package var int64: Int64? { Int64(text) }
  package var double: Double { Double(text) ?? 0 }
}

/// The members of an object in source order. Names are unique.
package struct JSONObject: Sendable, Equatable {
  package struct Member: Sendable, Equatable {
    package var name: String
    package var value: JSONValue
    package init(name: String, value: JSONValue) {
      self.name = name
      self.value = value
    }
  }

  package private(set) var members: [Member]

  package init() { members = [] }

  /// - Parameter members: must have unique names. This is not checked.
  package init(members: [Member]) { self.members = members }

  package var count: Int { members.count }
  package var isEmpty: Bool { members.isEmpty }
  package var names: [String] { members.map(\.name) }

  /// Setting nil removes the member. A new member is appended.
  package subscript(name: String) -> JSONValue? {
    get {
      for member in members where member.name == name { return member.value }
      return nil
    }
    set {
      let at = members.firstIndex { $0.name == name }
      switch (at, newValue) {
      case (let at?, let value?): members[at].value = value
      case (let at?, nil): members.remove(at: at)
      case (nil, let value?): members.append(Member(name: name, value: value))
      case (nil, nil): break
      }
    }
  }

  /// The order of the members does not matter.
  package static func == (a: JSONObject, b: JSONObject) -> Bool {
    guard a.count == b.count else { return false }
    let haveSameOrder = a.members.elementsEqual(b.members) { $0.name == $1.name }
    return haveSameOrder ? a.members == b.members : a.sorted.members == b.sorted.members
  }

  /// The members sorted by the bytes of their names. Nested objects are not sorted.
  package var sorted: JSONObject {
    JSONObject(members: members.sorted { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) })
  }
}

extension JSONValue {
  package static func int(_ value: some BinaryInteger) -> JSONValue { .number(JSONNumber(value)) }
  package static func strings(_ values: [String]) -> JSONValue { .array(values.map { .string($0) }) }
  package static func strings(_ values: some Sequence<String>) -> JSONValue { .array(values.map { .string($0) }) }

  package var stringValue: String? { if case .string(let value) = self { value } else { nil } }
  package var boolValue: Bool? { if case .bool(let value) = self { value } else { nil } }
  package var numberValue: JSONNumber? { if case .number(let value) = self { value } else { nil } }
  package var int64Value: Int64? { numberValue?.int64 }
  package var arrayValue: [JSONValue]? { if case .array(let value) = self { value } else { nil } }
  package var objectValue: JSONObject? { if case .object(let value) = self { value } else { nil } }
  package var isNull: Bool { self == .null }

  /// The member with that name; nil if there is none or if this is not an object.
  package subscript(name: String) -> JSONValue? { objectValue?[name] }
}

extension JSONValue: ExpressibleByNilLiteral, ExpressibleByBooleanLiteral, ExpressibleByIntegerLiteral,
  ExpressibleByStringLiteral,
  ExpressibleByStringInterpolation, ExpressibleByArrayLiteral, ExpressibleByDictionaryLiteral
{
  package init(nilLiteral: ()) { self = .null }
  package init(booleanLiteral value: Bool) { self = .bool(value) }
  package init(integerLiteral value: Int64) { self = .int(value) }
  package init(stringLiteral value: String) { self = .string(value) }
  package init(arrayLiteral elements: JSONValue...) { self = .array(elements) }
  package init(dictionaryLiteral elements: (String, JSONValue)...) { self = .object(JSONObject(elements)) }
}

extension JSONObject: ExpressibleByDictionaryLiteral {
  package init(dictionaryLiteral elements: (String, JSONValue)...) { self.init(elements) }

  /// If a name is repeated, the last value replaces the others.
  package init(_ elements: some Sequence<(String, JSONValue)>) {
    self.init(Array(elements))
  }

  /// The same for arrays. Other targets cannot specialise the generic initialiser.
  package init(_ elements: [(String, JSONValue)]) {
    self.init()
    members.reserveCapacity(elements.count)
    // Searching is quicker for the few members that most objects have, but takes quadratic time.
    guard elements.count > 32 else {
      for (name, value) in elements { self[name] = value }
      return
    }
    var positions = StringMap<Int>(minimumCapacity: elements.count)
    for (name, value) in elements {
      if let position = positions[name] {
        members[position].value = value
      } else {
        positions[name] = members.count
        members.append(Member(name: name, value: value))
      }
    }
  }
}
