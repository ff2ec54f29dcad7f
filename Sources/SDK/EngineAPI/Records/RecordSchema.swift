package import JSONText
internal import Primitives
internal import StorageAPI

/// The declarations of a `Record`. Threads share it, because nothing changes a declaration after `init`.
package final class RecordSchema<R: Record>: @unchecked Sendable {
  package let fields: [FieldDescription]
  let damaged: StoreError
  let contradictions: [ContradictionDeclaration<R>]
  private let parts: [SchemaPart<R>]
  /// By the names of their fields.
  private let declaringParts: StringMap<SchemaPart<R>>

  /// - Parameters:
  ///   - subject: such as `a role`, for the error about a damaged record.
  ///   - durations: how durations are stored. Responses always have seconds.
  ///   - times: how times are stored. Responses always have RFC 3339.
  ///   - declare: a write sets the fields and runs the rules in this order.
  package init(
    _ subject: String, durations: StoredUnits.Durations = .nanoseconds, times: StoredUnits.Times = .nanoseconds,
    _ declare: (SchemaBuilder<R>) -> Void
  ) {
    let builder = SchemaBuilder<R>(StoredUnits(durations: durations, times: times))
    declare(builder)
    parts = builder.parts
    contradictions = builder.contradictions
    fields = parts.flatMap { $0.fields?() ?? [] }
    declaringParts = StringMap(parts.flatMap { part in (part.fields?() ?? []).map { ($0.name, part) } }) { first, _ in
      first
    }
    damaged = .damaged("the record of \(subject) cannot be read: restore a snapshot")
    assert(StringSet(fields.map(\.name)).count == fields.count, "\(subject) has two fields with the same name")
  }

  package func update(_ record: inout R, from call: Call, isNew: Bool) throws {
    for part in parts { try part.update?(&record, call, isNew) }
  }

  /// Takes all values that it can, and ignores the rest.
  func approximate(_ record: inout R, from call: Call) {
    for part in parts {
      if let approximate = part.approximate {
        approximate(&record, call)
      } else {
        try? part.update?(&record, call, true)
      }
    }
  }

  /// The value of a field, for comparisons. For a secret, only whether there is one.
  func value(_ name: String, of record: R) -> JSONValue? {
    if let value = declaringParts[name]?.value?(record, name) { return value }
    for part in parts { if let value = part.value?(record, name) { return value } }
    return .none
  }

  package func shown(_ record: R) -> JSONObject {
    var object: JSONObject = [:]
    for part in parts { part.show?(record, &object) }
    return object.sorted
  }

  package func stored(_ record: R) -> JSONObject {
    var object: JSONObject = [:]
    for part in parts { part.store?(record, &object) }
    return object
  }

  /// False if a value has the wrong type. To use its default instead could lift a restriction.
  package func read(_ object: JSONObject, into record: inout R) -> Bool {
    for part in parts where part.read?(object, &record) == false { return false }
    return true
  }
}

/// What one declaration adds to each job of a schema.
struct SchemaPart<R> {
  var fields: (() -> [FieldDescription])?
  var update: ((inout R, Call, _ isNew: Bool) throws -> Void)?
  /// Only for a part that has parts itself.
  var approximate: ((inout R, Call) -> Void)?
  var value: ((R, _ name: String) -> JSONValue?)?
  var show: ((R, inout JSONObject) -> Void)?
  var store: ((R, inout JSONObject) -> Void)?
  var read: ((JSONObject, inout R) -> Bool)?
}
