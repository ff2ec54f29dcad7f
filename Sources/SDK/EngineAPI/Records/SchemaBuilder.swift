package import JSONText
internal import Primitives

/// Collects the declarations of a `RecordSchema`. Each is a statement of its own, so the compiler checks it alone.
package final class SchemaBuilder<R: Record> {
  private let defaults: R = R()
  private let units: StoredUnits
  private(set) var parts: [SchemaPart<R>] = []
  private(set) var contradictions: [ContradictionDeclaration<R>] = []

  init(_ units: StoredUnits) { self.units = units }

  /// A value that requests set, responses show and the storage keeps. The property gives its type and default.
  @discardableResult
  package func field<Value: RequestValue>(
    _ path: WritableKeyPath<R, Value>, _ name: String, _ help: String
  ) -> FieldDeclaration<Value, Value.Sent> {
    field(path, Value.field(name, help))
  }

  /// The same with a `Field` that other routes share, or that reads requests in its own way.
  @discardableResult
  package func field<Value: RequestValue>(
    _ path: WritableKeyPath<R, Value>, _ field: Field<Value.Sent>
  ) -> FieldDeclaration<Value, Value.Sent> {
    self.field(path, field) { try Value.parsed($0, of: field.name) }
  }

  /// The same for a value of any type that `parse` can make of the request's.
  @discardableResult
  package func field<Value: RecordValue, Sent>(
    _ path: WritableKeyPath<R, Value>, _ field: Field<Sent>, parse: @escaping (Sent) throws -> Value
  ) -> FieldDeclaration<Value, Sent> {
    let declaration = FieldDeclaration(field, defaults[keyPath: path], units, parse)
    var part = Self.part(path, declaration)
    part.fields = { declaration.descriptions }
    part.value = { record, name in name == field.name ? declaration.compared(record[keyPath: path]) : .none }
    part.update = { record, call, isNew in try declaration.update(&record[keyPath: path], from: call, isNew: isNew) }
    parts.append(part)
    return declaration
  }

  /// A value that only the engine sets. It is stored, and responses lack it unless it is `shown`.
  @discardableResult
  package func state<Value: RecordValue>(_ path: WritableKeyPath<R, Value>, _ name: String) -> ValueDeclaration<Value> {
    let declaration = ValueDeclaration(name, defaults[keyPath: path], units)
    parts.append(Self.part(path, declaration))
    return declaration.shown(.never)
  }

  /// The same for a value that writes its own members beside the others, such as an enum with associated values.
  /// - Parameter decode: gets the whole stored record, and returns nil if the value is missing or damaged.
  package func state<Value>(
    _ path: WritableKeyPath<R, Value>, members: @escaping (Value) -> JSONObject,
    decode: @escaping (JSONObject) -> Value?
  ) {
    var part = SchemaPart<R>(store: { record, object in object.merge(members(record[keyPath: path])) })
    part.read = { object, record in
      guard let value = decode(object) else { return false }
      record[keyPath: path] = value
      return true
    }
    parts.append(part)
  }

  /// The declarations of another record. In requests and responses, its fields stand beside the others.
  /// - Parameters:
  ///   - name: stores it as an object with this name. Without one, it is stored beside the others, too.
  ///   - isEssential: whether a stored record without that object is damaged.
  package func include<Inner: Record>(
    _ path: WritableKeyPath<R, Inner>, _ schema: RecordSchema<Inner> = Inner.schema, storedAs name: String? = nil,
    isEssential: Bool = true
  ) {
    var part = SchemaPart<R>(fields: { schema.fields })
    part.update = { record, call, isNew in try schema.update(&record[keyPath: path], from: call, isNew: isNew) }
    part.approximate = { record, call in schema.approximate(&record[keyPath: path], from: call) }
    part.value = { record, name in schema.value(name, of: record[keyPath: path]) }
    contradictions += schema.contradictions.map { $0.inside(path) }
    part.show = { record, object in object.merge(schema.shown(record[keyPath: path])) }
    part.store = { record, object in
      let inner = schema.stored(record[keyPath: path])
      if let name { object[name] = .object(inner) } else { object.merge(inner) }
    }
    part.read = { object, record in
      if let name, object[name] == .none { return !isEssential }
      guard let inner = name.map({ object[$0]?.objectValue }) ?? object else { return false }
      return schema.read(inner, into: &record[keyPath: path])
    }
    parts.append(part)
  }

  /// Runs in each write, after the fields above it are set. It checks several fields together, or derives a value.
  /// - Parameter fields: those that only this rule reads from the request.
  package func rule(reading fields: [FieldDescription] = [], _ apply: @escaping (inout R, Call) throws -> Void) {
    parts.append(SchemaPart(fields: { fields }, update: { record, call, _ in try apply(&record, call) }))
  }

  /// A field that has no effect in some records. See `Contradiction`. The declaration is all that it takes for the
  /// refusal of a write, the same error in a plan, the problem of a stored record, and a sentence in the field's help.
  /// - Parameters:
  ///   - others: the fields that take the effect away.
  ///   - circumstance: names them, such as `with allow_any_name=true`.
  ///   - container: the field of requests in which this one stands, such as `options`.
  ///   - holds: must be false for a field at its default, which Terraform sends.
  package func contradiction(
    _ name: String, in container: String? = nil, beside others: [String] = [], _ circumstance: String, cure: String,
    if holds: @escaping (R) -> Bool
  ) {
    contradictions.append(
      ContradictionDeclaration(
        name: name, field: container ?? name, others: others, circumstance: circumstance, cure: cure, holds: holds))
  }

  /// The values of what contradictions name, but no `field` declares.
  package func otherValues(_ value: @escaping (R, _ name: String) -> JSONValue?) {
    parts.append(SchemaPart(value: value))
  }

  /// Refuses to read a stored record in which the values above do not fit together.
  package func damaged(if isDamaged: @escaping (R) -> Bool) {
    parts.append(SchemaPart(read: { _, record in !isDamaged(record) }))
  }

  /// A member of responses that is not stored. `Optional.none` leaves it out.
  package func show(_ name: String, _ value: @escaping (R) -> JSONValue?) {
    parts.append(SchemaPart(show: { record, object in object[name] = value(record) }))
  }

  /// Leaves fields above out of the responses for some records, such as roles of another type.
  package func hide(_ names: [String], if isHidden: @escaping (R) -> Bool) {
    for name in names {
      parts.append(SchemaPart(show: { record, object in if isHidden(record) { object[name] = .none } }))
    }
  }

  /// See `FieldDescription.refused`.
  /// - Parameter shown: what responses have under this name, for clients that expect it.
  package func refuse(_ name: String, _ kind: FieldKind, because reason: String, shown: JSONValue? = .none) {
    parts.append(SchemaPart(fields: { [.refused(name, kind, because: reason)] }, show: { $1[name] = shown }))
  }

  private static func part<Value>(
    _ path: WritableKeyPath<R, Value>, _ declaration: ValueDeclaration<Value>
  ) -> SchemaPart<R> {
    SchemaPart(
      show: { record, object in declaration.show(record[keyPath: path], in: &object) },
      store: { record, object in declaration.store(record[keyPath: path], in: &object) },
      read: { object, record in declaration.read(object, into: &record[keyPath: path]) })
  }
}

/// Clear compiler messages for common errors in a schema.
extension SchemaBuilder {
  @available(*, unavailable, message: "a field needs a help text after its name")
  package func field<Value: RequestValue>(
    _ path: WritableKeyPath<R, Value>, _ name: String
  ) -> FieldDeclaration<Value, Value.Sent> { field(path, name, "") }

  @available(*, unavailable, message: "declare a record with include")
  package func field<Inner: Record>(_ path: WritableKeyPath<R, Inner>, _ name: String, _ help: String) {}
}

extension JSONObject {
  fileprivate mutating func merge(_ other: JSONObject) {
    for member in other.members { self[member.name] = member.value }
  }
}
