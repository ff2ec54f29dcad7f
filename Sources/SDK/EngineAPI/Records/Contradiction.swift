package import JSONText
internal import Primitives

/// A restriction that has no effect, because of other settings. A write must not create or change one. One that is
/// stored stays as it is, because enforcing it could lock people out, and is a problem until it is corrected.
package struct Contradiction: Sendable, Equatable {
  let field: String
  private let values: [JSONValue?]
  package let reason: String

  /// For one between two records. A schema declares the others.
  /// - Parameters:
  ///   - circumstance: names the other field, such as `with allow_any_name=true`.
  ///   - cure: says what to write.
  ///   - values: those of both fields. They are only compared.
  package init(_ field: String, _ circumstance: String, cure: String, values: [JSONValue?]) {
    self.field = field
    self.values = values.map { $0.map(Self.canonical) }
    reason = "\(field) has no effect \(circumstance): \(cure)"
  }

  /// Tools sort lists, and end a text with a line break or not.
  private static func canonical(_ value: JSONValue) -> JSONValue {
    if let text = value.stringValue { return .string(text.trimmingWhitespace()) }
    return value.arrayValue.map { .strings($0.compactMap(\.stringValue).distinctItems.sorted()) } ?? value
  }

  package func problem(of record: String) -> EngineProblem {
    EngineProblem(.contradiction, of: "\(record)/\(field)", error: reason)
  }
}

extension Call {
  /// - Parameter stored: these pass, because tools such as Terraform repeat all stored values with each write.
  package func refuse(_ found: [Contradiction], unlessAmong stored: [Contradiction] = []) throws(EngineError) {
    let created = found.filter { !stored.contains($0) }
    guard let first = created.first, !origin.isConversion else { return }
    throw EngineError.invalid(created.map(\.reason).joined(separator: "; ")).concerning(first.field)
  }
}

/// One kind of contradiction in a type of record.
struct ContradictionDeclaration<R> {
  let name: String
  /// The field of requests that contains it, such as `options`. Otherwise its own name.
  let field: String
  let others: [String]
  let circumstance: String
  let cure: String
  let holds: (R) -> Bool

  /// The sentence for the help of its field.
  var help: String { (name == field ? "Refused" : "`\(name)` is refused") + " \(circumstance)." }

  func inside<Outer>(_ path: KeyPath<Outer, R>) -> ContradictionDeclaration<Outer> {
    ContradictionDeclaration<Outer>(
      name: name, field: field, others: others, circumstance: circumstance, cure: cure,
      holds: { holds($0[keyPath: path]) })
  }
}

extension EngineType {
  /// The error that a write would get for its contradictions. This needs no server, so a plan can ask.
  /// - Parameters:
  ///   - path: below the mount.
  ///   - fields: all of the object after the write, as in a request.
  ///   - stored: the same before it. Nil for a new object.
  package func contradiction(at path: String, in fields: JSONObject, replacing stored: JSONObject?) -> String? {
    guard let engine, let find = RouteTable.of(engine).first(matching: path)?.entry.contradictions else { return nil }
    let known = stored.map(find) ?? []
    let created = find(fields).filter { !known.contains($0) }
    return created.isEmpty ? nil : created.map(\.reason).joined(separator: "; ")
  }
}
