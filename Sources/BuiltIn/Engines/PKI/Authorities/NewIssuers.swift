internal import EngineAPI
internal import Primitives

extension Authorities {
  /// Adds an issuer. The first one that can sign becomes the default, and later ones if the settings say so.
  mutating func add(_ issuer: Issuer) {
    issuers.append(issuer)
    if !issuer.keyID.isEmpty, defaultIssuer.isEmpty || defaultFollowsLatest { defaultIssuer = issuer.id }
  }

  /// Advice to set the addresses that certificates should contain.
  /// - Parameter isIntermediate: whether the addresses belong to another mount.
  func addressWarnings(isIntermediate: Bool = false) -> [String] {
    guard addresses.isEmpty else { return [] }
    let warning =
      "This mount hasn't configured any authority information access (AIA) fields; this may make it harder for systems "
      + "to find missing certificates in the chain or to validate revocation status of certificates. Consider updating "
      + "/config/urls or the newly generated issuer with this information."
    return [
      isIntermediate ? warning + " An intermediate needs the addresses of its issuer: set them there first." : warning
    ]
  }
}
