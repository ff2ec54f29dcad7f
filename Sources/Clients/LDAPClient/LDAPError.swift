internal import Primitives

/// Why an operation failed.
package struct LDAPError: Error, Sendable, Equatable, CustomStringConvertible {
  package enum Kind: Sendable, Equatable {
    /// The library is missing, or a setting is not valid; nothing was sent.
    case usage
    /// The server cannot be reached, or the connection has ended.
    case unreachable
    case timeout
    /// The server's certificate is not trusted, or there is no encryption that both sides accept.
    case tls
    /// Wrong password, unknown name, or a name that is not one.
    case invalidCredentials
    /// The entry does not exist.
    case notFound
    /// An entry with this name exists.
    case alreadyExists
    /// The attribute, or its value that is to be deleted, does not exist.
    case missingValue
    /// More entries than the search allows.
    case tooMany
    /// The server refused the operation for another reason.
    case refused
  }

  package let kind: Kind
  /// For logs. Can contain names from the directory, but no passwords.
  package let description: String

  /// The request may have taken effect.
  package var isWithoutResponse: Bool { kind == .timeout || kind == .unreachable }

  /// Why Active Directory has refused a bind. The protocol has no field for it, so it follows `data` in the diagnosis.
  package var windowsCode: Int? {
    let words: [Substring] = description.split { $0 == " " || $0 == "," }
    return zip(words, words.dropFirst()).first { String($0.0) == "data" }.flatMap { Int($0.1, radix: 16) }
  }

  /// The account is disabled, locked or the like. 0x52E is a wrong password.
  package var isAboutAccount: Bool { ![nil, 0x52E].contains(windowsCode) }

  package init(_ kind: Kind, _ description: String) {
    self.kind = kind
    self.description = description
  }
}
