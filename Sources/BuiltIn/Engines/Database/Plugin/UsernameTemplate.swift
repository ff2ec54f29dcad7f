internal import NameTemplates
internal import Primitives

/// Generates usernames from a connection's `username_template`.
struct UsernameTemplate: Sendable {
  private let template: NameTemplate
  private let random: RandomSource
  private let sanitize: @Sendable (String) -> String

  /// - Parameters:
  ///   - text: the template. Empty for `fallback`.
  ///   - sanitize: replaces what the database does not accept in names.
  init(
    _ text: String, fallback: String, random: RandomSource,
    sanitize: @escaping @Sendable (String) -> String = { withoutQuotes($0) }
  ) throws(DatabaseError) {
    self.random = random
    self.sanitize = sanitize
    do throws(NameTemplateError) { template = try NameTemplate(text.isEmpty ? fallback : text) } catch {
      throw DatabaseError("unable to initialize username template: \(error.reason)")
    }
    // Errors in fields and arguments appear only when the template is rendered.
    let trial = UsernameSubject(displayName: "token", roleName: "role", now: Timestamp(seconds: 0))
    guard try !username(for: trial).isEmpty else {
      throw DatabaseError("invalid username template: it generates empty names")
    }
  }

  func username(for subject: UsernameSubject) throws(DatabaseError) -> String {
    do throws(NameTemplateError) {
      return sanitize(
        try template.render(
          ["DisplayName": subject.displayName, "RoleName": subject.roleName], now: subject.now, random: random))
    } catch { throw DatabaseError("invalid username template: \(error.reason)") }
  }

  /// Replaces characters that could end the quotes around a name in a statement. Display names come from identity
  /// providers.
  static func withoutQuotes(_ name: String) -> String {
    let scalars = name.unicodeScalars.map { scalar -> Unicode.Scalar in
      scalar.value < 0x20 || scalar.value == 0x7F || "\"'`\\;$".unicodeScalars.contains(scalar) ? "_" : scalar
    }
    return String(scalars: scalars)
  }
}
