package import JSONText
package import Primitives
package import SecretMemory

/// A key that an administrator hands out, so that its holder can create one account (RFC 8555, section 7.3.4).
package struct ExternalAccount: Sendable {
  package let id: String
  /// The path of the directory below the mount, such as `acme/`.
  package let directory: String
  package let created: Timestamp

  package init(id: String, directory: String, created: Timestamp) {
    self.id = id
    self.directory = directory
    self.created = created
  }

  /// Everything except the key.
  package var description: JSONObject {
    ["id": .string(id), "directory": .string(directory), "created": .string(created.rfc3339)]
  }

  /// Nil for anything but such a description.
  package init?(description: JSONValue) {
    guard let id = description["id"]?.stringValue, let directory = description["directory"]?.stringValue,
      let created = description["created"]?.stringValue.flatMap({ Timestamp(rfc3339: $0) })
    else { return nil }
    self.init(id: id, directory: directory, created: created)
  }

  /// Checks that the holder of this external account has signed the account's key.
  /// - Parameters:
  ///   - binding: what the client has sent as `externalAccountBinding`.
  ///   - url: the URL of the request.
  package static func check(
    _ binding: SignedRequest, secret: SecretBytes, key: AccountKey, url: String
  ) throws(ACMEProblem) {
    guard binding.isAuthenticated(by: secret) else {
      throw ACMEProblem(.unauthorized, "the external account binding is not signed by this external account")
    }
    guard binding.url == url, binding.nonce == nil else {
      throw ACMEProblem(.malformed, "the external account binding must have the URL of the request and no nonce")
    }
    guard let jwk = try? JSONParser.parse(binding.payload).objectValue,
      try AccountKey(jwk: jwk).thumbprint == key.thumbprint
    else { throw ACMEProblem(.malformed, "the external account binding is for another key") }
  }
}
