package import JSONText
internal import Primitives
package import StorageAPI

/// A role, a configuration or another stored object. Its schema declares each field once. Requests, responses, the
/// stored form and the OpenAPI document follow from that.
///
///     struct Role: Record {
///       var ttl: TimeSpan = .hours(1)
///
///       static let schema: RecordSchema<Role> = RecordSchema("a role") { role in
///         role.field(\.ttl, "ttl", "How long credentials are valid.")
///       }
///     }
package protocol Record: RecordValue {
  /// The defaults: for fields that no request has set, and for those that an older version did not store.
  init()

  static var schema: RecordSchema<Self> { get }
}

extension Record {
  /// For the route that writes the record.
  package static var fields: [FieldDescription] { schema.fields }

  /// A new record with the fields of a request.
  /// - Parameters:
  ///   - stored: the record that it replaces.
  ///   - complete: the last changes, before the two are compared.
  package init(
    from call: Call, replacing stored: Self? = nil, complete: (inout Self) throws -> Void = { _ in }
  ) throws {
    self.init()
    try Self.schema.update(&self, from: call, isNew: true)
    try complete(&self)
    try check(replacing: stored, in: call, resetting: Self.fields)
  }

  /// Changes the fields that the request contains, and runs the schema's rules. An error changes nothing.
  /// - Parameter isNew: only a new record accepts the fields that are `fixed`.
  package mutating func update(from call: Call, isNew: Bool = false) throws {
    var changed = self
    try Self.schema.update(&changed, from: call, isNew: isNew)
    try changed.check(replacing: self, in: call, resetting: Self.fields.filter(\.resetsIfMissing))
    self = changed
  }

  /// Refuses new contradictions, and tells the client which of these fields have changed by their omission.
  package func check(replacing stored: Self?, in call: Call, resetting fields: [FieldDescription] = []) throws {
    try call.refuse(contradictions, unlessAmong: stored?.contradictions ?? [])
    guard let stored else { return }
    try call.noteResets(among: fields) { Self.schema.value($0, of: self) != Self.schema.value($0, of: stored) }
  }

  package var contradictions: [Contradiction] {
    Self.schema.contradictions.filter { $0.holds(self) }.map { declared in
      let values = ([declared.name] + declared.others).map { Self.schema.value($0, of: self) }
      return Contradiction(declared.name, declared.circumstance, cure: declared.cure, values: values)
    }
  }

  /// A record with those of the fields that are valid. A plan lacks secrets, so the rules can fail.
  init(approximating fields: JSONObject) {
    self.init()
    let call = Call(
      id: "", operation: .update, mountPoint: "", path: "", captures: [:], fields: fields, rawBody: [], headers: [:],
      remoteAddress: "", now: Timestamp(seconds: 0), principal: nil, wrapTTL: nil, origin: Conversion())
    Self.schema.approximate(&self, from: call)
  }

  /// The `data` of the response to a read. It has no secrets.
  package var responseFields: JSONObject { Self.schema.shown(self) }

  /// The stored form, with secrets.
  package var storedFields: JSONObject { Self.schema.stored(self) }
  package var encoded: [UInt8] { JSONText(storedFields).bytes }

  package init(storedFields: JSONObject) throws(StoreError) {
    self.init()
    guard Self.schema.read(storedFields, into: &self) else { throw Self.schema.damaged }
  }

  package init(encoded: [UInt8]) throws(StoreError) {
    guard let object = (try? JSONText(trusted: encoded).parsed())?.objectValue else { throw Self.schema.damaged }
    try self.init(storedFields: object)
  }

  // A record can be a value of another one. It keeps the units of its own schema.

  package static func decoded(_ json: JSONValue, _ units: StoredUnits) -> Self? {
    json.objectValue.flatMap { try? Self(storedFields: $0) }
  }
  package func stored(_ units: StoredUnits) -> JSONValue { .object(storedFields) }
  package var shown: JSONValue { .object(responseFields) }
}
