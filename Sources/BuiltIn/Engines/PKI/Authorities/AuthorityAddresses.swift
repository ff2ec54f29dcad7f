internal import EngineAPI
internal import Primitives

/// The URLs in certificates: of their issuer, of CRLs and of OCSP responders.
struct AuthorityAddresses: Sendable, Equatable {
  var issuingCertificates: [String] = []
  var crlDistributionPoints: [String] = []
  var deltaCRLDistributionPoints: [String] = []
  var ocspServers: [String] = []
  /// Whether the URLs contain placeholders such as `{{issuer_id}}`.
  var areTemplates = false

  var isEmpty: Bool {
    issuingCertificates.isEmpty && crlDistributionPoints.isEmpty && deltaCRLDistributionPoints.isEmpty
      && ocspServers.isEmpty
  }
}

extension AuthorityAddresses: Record {
  static let schema: RecordSchema<AuthorityAddresses> = schema(templatingName: "enable_templating")
  /// Only for requests. An issuer's addresses are stored like those of the mount.
  static let issuerSchema: RecordSchema<AuthorityAddresses> = schema(templatingName: "enable_aia_url_templating")

  private static func schema(templatingName: String) -> RecordSchema<AuthorityAddresses> {
    RecordSchema("the URLs in certificates") { addresses in
      func urls(_ path: WritableKeyPath<AuthorityAddresses, [String]>, _ name: String, _ help: String) {
        addresses.field(path, name, help)
        // Also for a list that the request lacks, because it may turn templates off.
        addresses.rule { addresses, _ in try addresses.check(addresses[keyPath: path], of: name) }
      }

      addresses.field(
        \.areTemplates, templatingName,
        "Whether the URLs contain templates: {{issuer_id}}, {{cluster_path}} and {{cluster_aia_path}}.")
      urls(\.issuingCertificates, "issuing_certificates", "URLs of the issuer's certificate.")
      urls(\.crlDistributionPoints, "crl_distribution_points", "URLs of the revocation list.")
      urls(
        \.deltaCRLDistributionPoints, "delta_crl_distribution_points",
        "URLs of the list of changes since the last complete revocation list.")
      urls(\.ocspServers, "ocsp_servers", "URLs of OCSP responders.")
    }
  }

  private func check(_ urls: [String], of field: String) throws(EngineError) {
    for url in urls where areTemplates ? TextTemplate(url) == nil : !URLText.isURL(url) {
      throw .invalid("invalid URL found in Authority Information Access (AIA) parameter \(field): \(url)")
    }
  }
}

/// The URL of a mount for clients, and the one for certificates. They replace placeholders in `AuthorityAddresses`.
struct ClusterAddresses: Record {
  var path: String = ""
  var aiaPath: String = ""

  static let schema: RecordSchema<ClusterAddresses> = RecordSchema("the URLs of a PKI mount") { cluster in
    cluster.field(\.path, "path", "The URL of this mount for clients, such as https://HOST/v1/pki.")
      .stored(as: "cluster_path").parsed { try url($0, of: "path") }
    cluster.field(
      \.aiaPath, "aia_path", "The URL of this mount in certificates. It can use plain HTTP, which some clients require."
    ).freeText().stored(as: "cluster_aia_path").parsed { try url($0, of: "aia_path") }
  }

  private static func url(_ text: String, of field: String) throws(EngineError) -> String {
    guard URLText.isURL(text) else { throw .invalid("invalid, non-URL \(field) given to cluster: \(text)") }
    return text
  }
}
