package import JSONText
package import Primitives

/// A named, typed value of a request. Declare it once; routes list it, and handlers read it with `try call[field]`.
///
/// Conversion is lenient in the ways that clients rely on: strings for numbers and booleans, numbers for strings, `1h`,
/// `7d` or seconds for durations, a single value or comma-separated text for lists. JSON null is the zero value.
package struct Field<Value: Sendable>: Sendable {
  package let name: String
  package private(set) var description: FieldDescription
  private let reader: @Sendable (JSONValue) throws(FieldMismatch) -> Value

  package init(
    _ name: String, kind: FieldKind, help: String, required: Bool = false, deprecated: Bool = false,
    secret: Bool = false,
    reader: @escaping @Sendable (JSONValue) throws(FieldMismatch) -> Value
  ) {
    self.name = name
    self.description = FieldDescription(
      name: name, kind: kind, help: help, isRequired: required, isDeprecated: deprecated, isSecret: secret,
      typeError: { raw in
        do throws(FieldMismatch) { _ = try reader(raw) } catch { return error.description(of: name) }
        return nil
      })
    self.reader = reader
  }

  /// Declares that this field sets the same thing as the field with that name.
  package func olderName(of currentName: String) -> Field {
    var field = self
    field.description.currentName = currentName
    return field
  }

  /// A deprecated field that sets the same thing as this one.
  package func underOlderName(_ older: String, help: String? = nil) -> Field {
    Field(older, kind: description.kind, help: help ?? "Use \(name).", deprecated: true, reader: reader)
      .olderName(of: name)
  }

  /// See `FieldDescription.choices`. It checks nothing.
  package func offering(_ choices: [String]) -> Field {
    var field: Field = self
    field.description.choices = choices
    return field
  }

  /// See `FieldDescription.isFreeText`.
  package var asFreeText: Field {
    var field = self
    field.description.isFreeText = true
    return field
  }

  /// See `FieldDescription.holdsFields`.
  package var holdingFields: Field {
    var field = self
    field.description.holdsFields = true
    return field
  }

  /// See `FieldDescription.fieldsOfItems`.
  package func holdingItems(with fields: [String]) -> Field {
    var field = holdingFields
    field.description.fieldsOfItems = fields
    return field
  }

  /// See `FieldDescription.secretKeys`.
  package func withSecretKeys(_ keys: [String]) -> Field {
    var field: Field = self
    field.description.secretKeys = keys
    return field
  }

  /// See `FieldDescription.isTTL`.
  package var asTTL: Field {
    var field = self
    field.description.isTTL = true
    return field
  }

  package func decode(_ raw: JSONValue) throws(EngineError) -> Value {
    do throws(FieldMismatch) { return try reader(raw) } catch {
      throw EngineError.invalidField(error.description(of: name)).concerning(name)
    }
  }
}

/// Why a value does not have the type of its field. The reason never contains the value of a secret field.
package struct FieldMismatch: Error, Sendable {
  package let reason: String
  package init(_ reason: String) { self.reason = reason }

  func description(of field: String) -> String { "error converting input for field \"\(field)\": \(reason)" }
}

extension Field where Value == String {
  package static func string(
    _ name: String, _ help: String, required: Bool = false, deprecated: Bool = false, secret: Bool = false
  ) -> Field {
    Field(name, kind: .string, help: help, required: required, deprecated: deprecated, secret: secret) {
      (raw) throws(FieldMismatch) in try Coercion.string(raw)
    }
  }
}

extension Field where Value == Bool {
  package static func bool(_ name: String, _ help: String, deprecated: Bool = false) -> Field {
    Field(name, kind: .bool, help: help, deprecated: deprecated) { (raw) throws(FieldMismatch) in try Coercion.bool(raw)
    }
  }
}

extension Field where Value == Int64 {
  package static func int(_ name: String, _ help: String, required: Bool = false, deprecated: Bool = false) -> Field {
    Field(name, kind: .int, help: help, required: required, deprecated: deprecated) { (raw) throws(FieldMismatch) in
      try Coercion.int(raw)
    }
  }
}

extension Field where Value == Double {
  package static func double(_ name: String, _ help: String) -> Field {
    Field(name, kind: .double, help: help) { (raw) throws(FieldMismatch) in try Coercion.double(raw) }
  }
}

extension Field {
  /// A duration that is not negative.
  package static func duration(_ name: String, _ help: String, deprecated: Bool = false) -> Field<TimeSpan>
  where Value == TimeSpan {
    Field(name, kind: .duration, help: help, deprecated: deprecated) { (raw) throws(FieldMismatch) in
      let span = try Coercion.duration(raw)
      if span < .zero { throw FieldMismatch("cannot provide negative value '\(span.seconds)'") }
      return span
    }
  }
  /// A duration that may be negative.
  package static func signedDuration(_ name: String, _ help: String) -> Field<TimeSpan> where Value == TimeSpan {
    Field(name, kind: .duration, help: help) { (raw) throws(FieldMismatch) in try Coercion.duration(raw) }
  }
}

extension Field where Value == [String] {
  /// A list. A string is split at commas.
  package static func commaStrings(_ name: String, _ help: String, required: Bool = false, deprecated: Bool = false)
    -> Field
  {
    Field(name, kind: .strings, help: help, required: required, deprecated: deprecated) { (raw) throws(FieldMismatch) in
      try Coercion.strings(raw, splitting: true)
    }
  }
  /// A list. A string is one element.
  package static func strings(_ name: String, _ help: String, required: Bool = false, deprecated: Bool = false) -> Field
  {
    Field(name, kind: .strings, help: help, required: required, deprecated: deprecated) { (raw) throws(FieldMismatch) in
      try Coercion.strings(raw, splitting: false)
    }
  }
}

extension Field where Value == [Int64] {
  /// A list. A string is split at commas.
  package static func commaInts(_ name: String, _ help: String, required: Bool = false) -> Field {
    Field(name, kind: .ints, help: help, required: required) { (raw) throws(FieldMismatch) in try Coercion.ints(raw) }
  }
}

extension Field where Value == StringMap<String> {
  /// A map of strings: an object, `["k=v"]`, or `k=v`.
  package static func keyValues(_ name: String, _ help: String) -> Field {
    Field(name, kind: .keyValues, help: help) { (raw) throws(FieldMismatch) in try Coercion.keyValues(raw) }
  }
}

extension Field where Value == JSONObject {
  package static func object(_ name: String, _ help: String, required: Bool = false) -> Field {
    Field(name, kind: .object, help: help, required: required) { (raw) throws(FieldMismatch) in
      // Some languages encode an empty map as an empty list.
      if raw.isNull || raw.arrayValue?.isEmpty == true { return JSONObject() }
      guard let object = raw.objectValue else {
        throw FieldMismatch("'' expected a map, got '\(Coercion.name(raw))'")
      }
      return object
    }
  }
}

extension Field where Value == JSONValue {
  /// Any JSON value, not converted.
  package static func any(_ name: String, _ help: String, required: Bool = false) -> Field {
    Field(name, kind: .any, help: help, required: required) { (raw) throws(FieldMismatch) in raw }
  }
}
