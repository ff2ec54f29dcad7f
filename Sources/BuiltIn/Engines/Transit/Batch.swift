internal import EngineAPI
internal import JSONText
internal import Primitives

/// One item of `batch_input`. Its members are parsed more strictly than the fields of a request, because clients match
/// the errors.
struct BatchItem {
  let index: Int
  let members: JSONObject
  /// Whether a number is accepted as a string, with the digits as written.
  var acceptsNumbers = false

  func has(_ name: String) -> Bool { members[name] != nil }

  /// A string; empty if it is absent or null.
  func text(_ name: String, _ problems: inout BatchProblems) -> String {
    switch members[name] {
    case nil, .null?: return ""
    case .string(let text)?: return text
    case .number(let number)? where acceptsNumbers: return number.text
    case .some(let other):
      problems.add("'[\(index)].\(name)' expected type 'string', got unconvertible type '\(Coercion.name(other))'")
      return ""
    }
  }

  /// A string, converted as leniently as a field of a request; empty if it is absent.
  func coerced(_ name: String) throws(FieldMismatch) -> String { try Coercion.string(members[name] ?? .null) }

  /// A string that must be present and not null.
  func required(_ name: String, missing: String, _ problems: inout BatchProblems) -> String {
    switch members[name] {
    case nil:
      problems.add("'[\(index)].\(name)' \(missing)")
      return ""
    case .null?:
      problems.add("'[\(index)].\(name)' expected type 'string', got unconvertible type '<nil>'")
      return ""
    default: return text(name, &problems)
    }
  }

  func int(_ name: String, _ problems: inout BatchProblems) -> Int64 {
    switch members[name] {
    case nil, .null?: return 0
    case .number(let number)?:
      if let value = number.int64 { return value }
      problems.add("'[\(index)].\(name)' expected a whole number")
      return 0
    case .some(let other):
      problems.add("'[\(index)].\(name)' expected type 'int', got unconvertible type '\(Coercion.name(other))'")
      return 0
    }
  }

  /// The item's version. If it has none, the one beside the batch applies.
  func keyVersion(or fallback: Int64, _ problems: inout BatchProblems) -> Int64 {
    let version = int(Fields.keyVersion.name, &problems)
    return version == 0 ? fallback : version
  }

  var reference: String { (try? coerced(Fields.reference)) ?? "" }
}

/// The format errors of a batch. The response lists them together.
struct BatchProblems {
  private var texts: [String] = []
  /// Limits the length of the response.
  private static let maxCount = 20

  mutating func add(_ text: String) { if texts.count < Self.maxCount { texts.append(text) } }

  func check() throws(EngineError) {
    if texts.isEmpty { return }
    throw .invalid("failed to parse batch input: " + texts.joined(separator: "\n"))
  }
}

enum Batch {
  /// The items of the request, or nil if it has no batch.
  static func items(_ call: Call, acceptingNumbers: Bool = false) throws(EngineError) -> [BatchItem]? {
    guard let raw = call.fields[Fields.batch.name], !raw.isNull else { return nil }
    guard let values = raw.arrayValue else {
      throw .invalid("failed to parse batch input: source data must be an array or slice, got \(Coercion.name(raw))")
    }
    if values.isEmpty { throw .invalid("missing batch input to process") }
    var problems = BatchProblems()
    var items: [BatchItem] = []
    items.reserveCapacity(values.count)
    for (index, value) in values.enumerated() {
      if let members = value.objectValue {
        items.append(BatchItem(index: index, members: members, acceptsNumbers: acceptingNumbers))
      } else {
        problems.add("[\(index)] expected a map, got '\(Coercion.name(value))'")
      }
    }
    try problems.check()
    return items
  }

  /// Either every item has a context, or none has one.
  static func checkContexts(_ contexts: [String]) throws(EngineError) {
    guard let first = contexts.first else { return }
    if contexts.contains(where: { $0.isEmpty != first.isEmpty }) {
      throw .invalid("context should be set either in all the request blocks or in none")
    }
  }
}

/// Writes `batch_results` and counts the failures.
struct BatchResults: ~Copyable {
  private var writer: JSONWriter
  private var failures = 0
  private var internalFailures = 0
  private var count = 0

  init(reserving items: Int) {
    writer = JSONWriter(reserving: 64 + items * 128)
    writer.beginObject()
    writer.name("batch_results")
    writer.beginArray()
  }

  /// Writes one item. If `body` fails, `failed` writes the members that precede the error.
  mutating func add(
    _ reference: String, failed: (inout JSONWriter) -> Void = { _ in },
    _ body: (inout JSONWriter) throws(OperationError) -> Void
  ) {
    count += 1
    var item = JSONWriter(reserving: 128)
    item.beginObject()
    do throws(OperationError) { try body(&item) } catch {
      if error.failsBatch { failures += 1 }
      if error.isInternal { internalFailures += 1 }
      item = JSONWriter(reserving: 128)
      item.beginObject()
      failed(&item)
      item.name("error")
      item.string(error.text)
    }
    item.name("reference")
    item.string(reference)
    item.endObject()
    writer.raw(item.bytes)
  }

  private mutating func closeJSON() -> JSONText {
    writer.endArray()
    writer.endObject()
    return JSONText(trusted: writer.bytes)
  }

  /// For endpoints whose status is 200 even if items failed.
  mutating func lenientReply() -> Reply { .data(closeJSON()) }

  /// For endpoints whose status is 400 if items failed, or the status that the client chose.
  mutating func reply(partialFailure: Int64?) -> Reply {
    var reply = Reply.data(closeJSON())
    if failures == 0 { return reply }
    reply.status = internalFailures == failures ? 500 : 400
    guard let requested = partialFailure, requested != 0, failures < count else { return reply }
    // Responses with these statuses have no body, so they could not carry the results.
    if (200..<600).contains(requested), ![204, 205, 304].contains(requested) {
      reply.status = Int(requested)
    } else {
      reply.warnings.append(
        "invalid HTTP response code override from partial_failure_response_code, reverting to \(reply.status ?? 400)")
    }
    return reply
  }
}
