package import JSONText
internal import Primitives

/// The type of a field, as the OpenAPI document and help texts name it.
package enum FieldKind: String, Sendable {
  case string, bool, int, double, duration, strings, ints, keyValues, object, any
}

/// A field without its Swift type, for lists of fields. The parameter rules of policies rely on it.
package struct FieldDescription: Sendable {
  package let name: String
  package let kind: FieldKind
  package internal(set) var help: String
  package var isRequired = false
  package var isDeprecated = false
  /// The value never appears in logs or examples.
  package var isSecret = false
  /// The type error of a value; nil if the value is valid.
  let typeError: @Sendable (JSONValue) -> String?
  /// The kernel trims the value before it evaluates the request.
  package var isIdentifier = false
  /// The field that sets the same thing. Rules for one of the two names apply to both.
  package var currentName: String?
  /// Commas in the text do not separate values. In other texts, the `*` of an allowed value does not match a comma.
  package var isFreeText = false
  /// The value is an object of further fields, or a list of such objects. Rules for these fields apply there, too.
  package var holdsFields = false
  /// For a batch: the fields that handlers take from each item, and not from the top of the request.
  package var fieldsOfItems: [String] = []
  /// The text is a duration, or `system` for none. Rules compare the duration.
  package var isTTL = false
  /// The field exists only to refuse a restriction that Coffer cannot enforce.
  package var isRefused = false
  /// For key/value pairs: the keys whose values are secret.
  package var secretKeys: [String] = []
  /// For a secret field: recognises the texts without a secret, which approvers may see.
  package var holdsNoSecret: (@Sendable (String) -> Bool)?

  // What the schema of a record adds.

  /// Nil if the default is empty, zero or false.
  package var defaultValue: JSONValue?
  /// The member of a read's response that has the value. Nil if there is none.
  package var responseName: String?
  /// Only the write that creates the object can set it.
  package var isFixed: Bool = false
  /// A write without the field sets its default, although other fields keep their values.
  package var resetsIfMissing: Bool = false
  /// The texts to choose from. Empty for any text.
  package var choices: [String] = []
  package var minimum: Int64?
  package var maximum: Int64?

  /// The same field for a route on which it names an existing object. Stored values keep their white space.
  package var asIdentifier: FieldDescription {
    var identifier = self
    identifier.isIdentifier = true
    return identifier
  }

  /// The name of an object in a route's path.
  package static func name(_ help: String) -> FieldDescription { Field.string("name", help).description }

  /// A field of Vault that Coffer cannot act on, and must not ignore. Tools send all fields that they know, so an empty
  /// value, zero and false are accepted.
  package static func refused(_ name: String, _ kind: FieldKind, because reason: String) -> FieldDescription {
    FieldDescription(
      name: name, kind: kind, help: "Not supported: \(reason).",
      typeError: { raw in
        kind.converted(raw)?.isUnset == true ? nil : "\"\(name)\" is not supported: \(reason)"
      }, isRefused: true)
  }
}

extension JSONValue {
  /// Null, empty, zero or false.
  var isUnset: Bool { [.null, "", false, .int(0), .array([]), .object([:])].contains(self) }
}

extension FieldKind {
  /// The one JSON value for all spellings that the readers of this kind take for the same. Durations are nanoseconds,
  /// and maps lists of `key=value`.
  /// Nil if the value does not have this type.
  package func converted(_ raw: JSONValue) -> JSONValue? {
    switch self {
    case .string: (try? Coercion.string(raw)).map { .string($0) }
    case .bool: (try? Coercion.bool(raw)).map { .bool($0) }
    case .int: (try? Coercion.int(raw)).map { .int($0) }
    case .double: (try? Coercion.double(raw)).map { .number(JSONNumber(text: String($0))) }
    case .duration: (try? Coercion.duration(raw)).map { .int($0.nanoseconds) }
    case .strings: (try? Coercion.strings(raw, splitting: true)).map { .strings($0) }
    case .ints: (try? Coercion.ints(raw)).map { .array($0.map { .int($0) }) }
    case .keyValues:
      (try? Coercion.keyValues(raw)).map { .strings($0.map { $0.key + "=" + $0.value }.sorted()) }
    case .object, .any: raw
    }
  }
}
