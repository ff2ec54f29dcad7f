package import JSONText
internal import Primitives

/// A list of texts for each case of an enum, such as the restrictions of a role. It is stored as one object, without
/// the empty lists.
package struct NamedLists<Name: RawRepresentable<String>>: RecordValue {
  private var lists: StringMap<[String]> = [:]

  package init() {}

  package var isEmpty: Bool { lists.isEmpty }

  package subscript(name: Name) -> [String] {
    get { lists[name.rawValue] ?? [] }
    set { lists[name.rawValue] = newValue.isEmpty ? nil : newValue }
  }

  /// Nil also if a name is unknown. To skip its list could lift a restriction.
  package static func decoded(_ json: JSONValue, _ units: StoredUnits) -> Self? {
    guard let lists = StringMap<[String]>.decoded(json, units) else { return nil }
    var decoded = Self()
    for (text, list) in lists {
      guard let name = Name(rawValue: text) else { return nil }
      decoded[name] = list
    }
    return decoded
  }

  package var shown: JSONValue { lists.shown }
}
