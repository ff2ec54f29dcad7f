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
  package init(from call: Call) throws {
    self.init()
    try update(from: call, isNew: true)
  }

  /// Changes the fields that the request contains, and runs the schema's rules. An error changes nothing.
  /// - Parameter isNew: only a new record accepts the fields that are `fixed`.
  package mutating func update(from call: Call, isNew: Bool = false) throws {
    var changed = self
    try Self.schema.update(&changed, from: call, isNew: isNew)
    self = changed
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
