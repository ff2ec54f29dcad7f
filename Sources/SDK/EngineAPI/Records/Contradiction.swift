internal import Primitives

/// A restriction that has no effect, because of the record's other fields. A write must not create or change one. One
/// that is stored stays as it is, because enforcing it could lock people out, and is a problem until it is corrected.
package struct Contradiction: Sendable, Equatable {
  private let field: String
  private let value: String
  private let reason: String

  /// - Parameters:
  ///   - value: that of the field. It is only compared.
  ///   - reason: names the fields, and says what to write.
  package init(field: String, value: String, reason: String) {
    self.field = field
    self.value = value
    self.reason = reason
  }

  package func problem(of record: String) -> EngineProblem {
    EngineProblem(.contradiction, of: "\(record)/\(field)", error: reason)
  }

  fileprivate var error: EngineError { .invalid(reason).concerning(field) }
}

extension [Contradiction] {
  /// Tools such as Terraform repeat all stored values with each write.
  package func refuse(unlessAmong stored: [Contradiction]) throws(EngineError) {
    if let created = first(where: { !stored.contains($0) }) { throw created.error }
  }
}
