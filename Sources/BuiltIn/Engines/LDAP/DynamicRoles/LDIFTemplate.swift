internal import LDAPClient
internal import NameTemplates
internal import Primitives
internal import SecretMemory

/// The values for the placeholders of an LDIF template.
struct NewAccount: Sendable {
  var username: String
  var password: SecretBytes
  var displayName: String
  var role: String
  var issued: Timestamp
  var expires: Timestamp

  var fields: StringMap<String> {
    [
      "Username": username, "Password": password.withBytes { String(decoding: $0, as: UTF8.self) },
      "DisplayName": displayName, "RoleName": role, "IssueTime": Self.text(issued),
      "ExpirationTime": Self.text(expires), "IssueTimeSeconds": String(issued.seconds),
      "ExpirationTimeSeconds": String(expires.seconds),
    ]
  }

  /// Whole seconds, as directories expect them.
  private static func text(_ time: Timestamp) -> String { Timestamp(seconds: time.seconds).rfc3339 }

  /// Replaces characters that have a meaning in LDIF or in names of entries. Display names come from identity
  /// providers, so they must not be able to add lines or to change the entry's place.
  static func sanitized(_ text: String) -> String {
    let scalars = text.unicodeScalars.map { scalar -> Unicode.Scalar in
      scalar.value < 0x20 || scalar.value == 0x7F || ",=+<>#;\"\\".unicodeScalars.contains(scalar) ? "_" : scalar
    }
    return String(scalars: scalars)
  }
}

enum LDIFTemplate {
  struct Invalid: Error { let reason: String }

  /// LDIF can be sent in base64, because it contains line ends.
  static func decoded(_ text: String) -> String {
    guard let bytes = try? Base64.decode(text.trimmingWhitespace()), !bytes.isEmpty else { return text }
    return bytes.withUnsafeBufferPointer { String(utf8Bytes: $0) } ?? text
  }

  static func render(
    _ template: String, _ account: NewAccount, now: Timestamp, random: RandomSource
  ) throws(Invalid) -> String {
    do throws(NameTemplateError) {
      return try NameTemplate(template, size: .document).render(account.fields, now: now, random: random)
    } catch { throw Invalid(reason: error.reason) }
  }

  /// Checks a template with example values.
  static func check(_ template: String) throws(Invalid) {
    let time = Timestamp(seconds: 1_700_000_000)
    let example = NewAccount(
      username: "username", password: SecretBytes(copying: "password".utf8), displayName: "token", role: "role",
      issued: time, expires: time)
    let text = try render(template, example, now: time, random: .seeded(1))
    do throws(LDIF.SyntaxError) { _ = try LDIF(text) } catch { throw Invalid(reason: error.reason) }
  }
}
