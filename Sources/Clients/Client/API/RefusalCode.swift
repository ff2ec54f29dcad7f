internal import Primitives

/// The refusals on which clients act. The API has no codes for them, so only this type knows their texts.
package enum RefusalCode: Sendable {
  case unsupportedPath
  /// A patch of a KV secret that does not exist.
  case nothingToPatch
  case checkAndSetMismatch
  /// Vault is still preparing a KV mount.
  case mountIsUpgrading
  /// A login on another device is not complete yet (RFC 8628, section 3.5).
  case authorizationPending
  /// The same, and the client must ask less often.
  case slowDown
  /// An SSH role does not allow the extensions of a certificate.
  case extensionsNotAllowed
  case onlyInRootNamespace
  case unknownNamespace
  /// An unwrapping came too early. Its token stays valid.
  case needsFurtherApproval
  /// The token has expired, was revoked, or has never existed.
  case invalidToken
  /// The server is sealed, or not initialised.
  case sealed
  /// No engine or auth method is mounted at the path.
  case noMount
  case tooLargeForStorage

  fileprivate init?(_ response: ResponseError) {
    func mentions(_ text: String) -> Bool { response.errors.contains { $0.contains(text) } }
    switch response.status {
    case 404 where mentions("unsupported path"): self = .unsupportedPath
    case 404 where mentions("no handler for route"): self = .noMount
    case 403 where mentions("invalid token"): self = .invalidToken
    case 503 where mentions("Vault is sealed"): self = .sealed
    case 400 where mentions("too large for the storage"): self = .tooLargeForStorage
    case 404 where response.errors == ["namespace not found"]: self = .unknownNamespace
    case 404 where response.isRaw && response.errors == [""]: self = .nothingToPatch
    case 400 where mentions("only available in root namespace") || mentions("unavailable in namespaces"):
      self = .onlyInRootNamespace
    case 400 where mentions("Request needs further approval"): self = .needsFurtherApproval
    case _ where mentions("check-and-set parameter did not match"): self = .checkAndSetMismatch
    case _ where mentions("Upgrading from non-versioned"): self = .mountIsUpgrading
    case _ where response.errors == ["authorization_pending"]: self = .authorizationPending
    case _ where response.errors == ["slow_down"]: self = .slowDown
    case _ where mentions("extensions"): self = .extensionsNotAllowed
    default: return nil
    }
  }
}

extension APIError {
  package var code: RefusalCode? { if case .refused(let response) = self { RefusalCode(response) } else { nil } }
}
