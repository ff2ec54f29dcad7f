internal import EngineAPI
internal import Primitives

extension Authorities {
  /// The URLs for certificates of an issuer, with all placeholders replaced.
  /// - Parameter own: the issuer's own addresses. They replace the mount's altogether.
  func resolvedAddresses(issuerID: String, own: AuthorityAddresses?) throws(EngineError) -> AuthorityAddresses {
    var resolved = own ?? addresses
    if !resolved.areTemplates { return resolved }
    resolved.issuingCertificates = try resolve(resolved.issuingCertificates, issuerID)
    resolved.crlDistributionPoints = try resolve(resolved.crlDistributionPoints, issuerID)
    resolved.deltaCRLDistributionPoints = try resolve(resolved.deltaCRLDistributionPoints, issuerID)
    resolved.ocspServers = try resolve(resolved.ocspServers, issuerID)
    return resolved
  }

  private func resolve(_ urls: [String], _ issuerID: String) throws(EngineError) -> [String] {
    var resolved: [String] = []
    for url in urls {
      let text = TextTemplate(url)?.filled { placeholder in
        switch placeholder {
        case "issuer_id": issuerID
        case "cluster_path": cluster.path.isEmpty ? nil : cluster.path
        case "cluster_aia_path": cluster.aiaPath.isEmpty ? nil : cluster.aiaPath
        default: "{{\(placeholder)}}"
        }
      }
      guard let text else {
        throw .invalid(
          "unable to fetch AIA URL information: unable to template AIA URLs as we lack local cluster address "
            + "information (path or aia_path in config/cluster)")
      }
      guard URLText.isURL(text) else {
        throw .invalid("unable to fetch AIA URL information: the template \(url) gives the invalid URL \(text)")
      }
      resolved.append(text)
    }
    return resolved
  }
}
