package import LDAPClient
internal import Primitives
package import SecretMemory

/// How a kind of directory stores passwords.
package enum PasswordSchema: String, Sendable, CaseIterable {
  case openldap, racf
  case activeDirectory = "ad"

  /// The changes of an entry that set its password.
  /// - Parameter isPhrase: for RACF, whether it is a password phrase, which is longer.
  package func changes(to password: SecretBytes, isPhrase: Bool = false) -> [AttributeChange] {
    switch self {
    case .openldap: [AttributeChange(.replace, "userPassword", [password])]
    case .activeDirectory:
      // In quotation marks, in UTF-16.
      [
        AttributeChange(
          .replace, "unicodePwd",
          [
            password.withBytes { bytes in
              let text = "\"" + String(decoding: bytes, as: UTF8.self) + "\""
              return SecretBytes(copying: text.utf16.flatMap { [UInt8(truncatingIfNeeded: $0), UInt8($0 >> 8)] })
            }
          ])
      ]
    case .racf:
      // Otherwise the account would have to change the password at its next login.
      [
        AttributeChange(.replace, isPhrase ? "racfPassPhrase" : "racfPassword", [password]),
        AttributeChange(.replace, "racfAttributes", [SecretBytes(copying: "noexpired".utf8)]),
      ]
    }
  }
}
