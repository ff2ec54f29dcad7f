internal import EngineAPI
internal import Primitives

/// A field with statements, and the placeholders that are replaced in them.
struct StatementsField {
  let field: Field<[String]>
  let placeholders: [Placeholder]

  /// A warning about unknown placeholders in the request's statements. They are not replaced, so their text could
  /// become the name or the password of every user.
  func warning(_ call: Call) throws -> String? {
    var unknown: [String] = []
    for statement in StatementText.statements(try call[field] ?? []) {
      for case .placeholder(let identifier, let source) in Placeholder.pieces(statement)
      where Placeholder(identifier: identifier).map(placeholders.contains) != true {
        let text = String(decoding: source, as: UTF8.self)
        if !unknown.contains(text) { unknown.append(text) }
      }
    }
    if unknown.isEmpty { return nil }
    let supported = placeholders.map { "{{\($0.rawValue)}}" }.joined(separator: ", ")
    return "\(field.name): unsupported placeholders \(unknown.joined(separator: ", ")); supported are \(supported)"
  }
}

extension Reply {
  /// The response to a write of statements: empty, or with a warning for each field that has unknown placeholders.
  /// - Parameter notes: see `warnings(_:notes:)`.
  static func written(_ fields: [StatementsField], _ call: Call, notes: [String] = []) throws -> Reply {
    let warnings = try fields.compactMap { try $0.warning(call) }
    return notes.isEmpty ? .warnings(warnings) : .warnings(warnings, notes: notes)
  }
}
