package import JSONText
internal import Primitives

/// Why the MFA credentials in a request are invalid. Messages never contain a passcode.
package struct MFACredentialError: Error, Sendable, Equatable {
  package let message: String
}

/// The MFA credentials in a request: passcodes by the methods' ids or names. An empty passcode means none.
package struct MFACredentials: Sendable, Equatable {
  private static let maxMethods = 64
  private static let prefix = "passcode="

  private var entries: [(method: String, passcode: String)] = []

  package static func == (a: MFACredentials, b: MFACredentials) -> Bool {
    a.entries.elementsEqual(b.entries) { $0.method == $1.method && $0.passcode == $1.passcode }
  }

  /// Parses the values of the header `X-Vault-MFA`: `METHOD[:PASSCODE]` or `METHOD[:passcode=PASSCODE]`.
  package init(headers: [String]) throws(MFACredentialError) {
    for header in headers {
      let parts = header.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
      try add(String(parts[0]), parts.count > 1 ? String(parts[1]) : "", missing: Self.badHeader)
    }
  }

  /// Parses the `mfa_payload` of a validation: for each method, a list with one passcode, or a string.
  package init(payload: JSONObject) throws(MFACredentialError) {
    for member in payload.members {
      var passcodes: [String] = []
      switch member.value {
      case .null: break
      case .string(let text): passcodes = [text]
      case .array(let values):
        for value in values {
          guard let text = value.stringValue ?? value.numberValue?.text else { throw Self.badPayload }
          passcodes.append(text)
        }
      default: throw Self.badPayload
      }
      guard passcodes.count <= 1 else {
        throw MFACredentialError(message: "only one passcode can be given for an MFA method")
      }
      try add(member.name, passcodes.first ?? "", missing: Self.badPayload)
    }
  }

  private mutating func add(
    _ method: String, _ passcode: String, missing: MFACredentialError
  ) throws(MFACredentialError) {
    let method = method.trimmingWhitespace()
    guard !method.isEmpty else { throw missing }
    guard entries.count < Self.maxMethods else {
      throw MFACredentialError(message: "more than \(Self.maxMethods) MFA methods are named")
    }
    let passcode = passcode.trimmingWhitespace()
    entries.append((method, passcode.hasPrefix(Self.prefix) ? String(passcode.dropFirst(Self.prefix.count)) : passcode))
  }

  /// The passcode for a method. Nil if the request does not contain the method.
  /// - Throws: if the request contains the method more than once, by id or name. Each request is a single attempt.
  package func passcode(for method: MFAMethod) throws(MFACredentialError) -> String? {
    let matching = entries.filter { $0.method == method.id || (!method.name.isEmpty && $0.method == method.name) }
    guard matching.count <= 1 else {
      throw MFACredentialError(message: "only one passcode can be given for an MFA method")
    }
    return matching.first?.passcode
  }

  private static let badHeader = MFACredentialError(
    message: "invalid data in header \"X-Vault-MFA\"; missing method name or ID")
  private static let badPayload = MFACredentialError(
    message: "mfa_payload must be an object of lists of passcodes by the ids of methods")
}
