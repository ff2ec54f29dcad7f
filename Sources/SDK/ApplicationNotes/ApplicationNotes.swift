internal import Primitives

/// What `config apply` notes about the values of an application, as comments at the end of its policy.
///
/// The secret itself cannot keep them: a move or a deletion takes all of it away, and then it looks like one that has
/// never existed. Whoever applies the files may write the policy anyway, with or without an owner.
package struct ApplicationNotes: Sendable, Equatable {
  package struct Value: Sendable, Equatable {
    /// With its mount, and relative to the namespace.
    package let secret: String
    /// It has no blank.
    package let key: String

    package init(secret: String, key: String) {
      self.secret = secret
      self.key = key
    }
  }

  private static let generatedMark: String = "# Generated once: "
  private static let enteredMark: String = "# Entered by a person: "

  /// Those that have existed.
  package var generated: [Value] = []
  /// Those that the files declare, whether they exist or not.
  package var entered: [Value] = []

  package init() {}

  package init(inPolicy text: String) {
    let lines = text.utf8.split(separator: UInt8(ascii: "\n")).map { String(Substring($0)) }
    func values(_ mark: String) -> [Value] {
      lines.compactMap { line in
        guard let note = line.after(prefix: mark), case (let key, let secret?) = String(note).cut(at: " in ") else {
          return nil
        }
        return Value(secret: String(secret), key: String(key))
      }
    }
    generated = values(Self.generatedMark)
    entered = values(Self.enteredMark)
  }

  /// The lines to append to the policy.
  package var text: String {
    [(Self.generatedMark, generated), (Self.enteredMark, entered)].flatMap { mark, values in
      values.map { "\n\(mark)\($0.key) in \($0.secret)" }
    }.joined()
  }
}
