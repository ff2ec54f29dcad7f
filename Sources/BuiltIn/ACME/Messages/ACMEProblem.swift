package import JSONText
internal import Primitives

/// An error of the ACME protocol (RFC 8555, section 6.7).
package struct ACMEProblem: Error, Sendable, Equatable, CustomStringConvertible {
  /// The last part of the error's URN.
  package enum Kind: String, Sendable {
    case accountDoesNotExist, alreadyRevoked, badCSR, badNonce, badRevocationReason, badSignatureAlgorithm, connection,
      dns,
      externalAccountRequired, incorrectResponse, invalidContact, malformed, orderNotReady, rateLimited,
      rejectedIdentifier, serverInternal, tls, unauthorized, unsupportedIdentifier
  }

  package static let contentType = "application/problem+json"
  private static let prefix = "urn:ietf:params:acme:error:"

  package let kind: Kind
  package let detail: String

  package init(_ kind: Kind, _ detail: String) {
    self.kind = kind
    self.detail = detail
  }

  package var description: String { "\(kind.rawValue): \(detail)" }

  package var status: Int {
    switch kind {
    case .unauthorized, .externalAccountRequired: 401
    case .orderNotReady: 403
    case .rateLimited: 429
    case .serverInternal: 500
    default: 400
    }
  }

  package var json: JSONObject { ["type": .string(Self.prefix + kind.rawValue), "detail": .string(detail)] }

  /// Reads the stored form of a problem.
  package init?(json: JSONValue) {
    guard let type = json["type"]?.stringValue, type.hasPrefix(Self.prefix),
      let kind = Kind(rawValue: String(type.dropFirst(Self.prefix.utf8.count)))
    else { return nil }
    self.init(kind, json["detail"]?.stringValue ?? "")
  }
}
