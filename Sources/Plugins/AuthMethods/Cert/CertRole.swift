internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import TokenParameters
internal import X509

/// The stored record of a role: the certificates that may log in, and the parameters of their tokens.
struct CertRole: Sendable {
  static let damaged = StoreError.damaged("a role of certificates cannot be read: write it again or restore a snapshot")

  /// As the request contained it.
  var certificateText: String
  /// The certificates of the text, at least one.
  var certificates: [Certificate]
  var displayName: String
  var constraints = CertificateConstraints()
  /// Object identifiers of extensions whose values become metadata; nil if the role never had any.
  var metadataExtensions: [String]?
  var ocsp = OCSPSettings()
  var token = TokenParameters()
  let ocspStatuses = OCSPStatusCache()

  /// Such a role accepts exactly this certificate. Other roles accept what their authorities issue.
  var pinned: Certificate? { certificates.first.flatMap { $0.isAuthority ? nil : $0 } }

  init(certificateText: String, certificates: [Certificate], displayName: String) {
    self.certificateText = certificateText
    self.certificates = certificates
    self.displayName = displayName
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited), let text = record["certificate"]?.stringValue,
      let certificates = try? Certificate.all(pem: text), !certificates.isEmpty,
      let displayName = record["display_name"]?.stringValue,
      let constraints = CertificateConstraints(record: record["constraints"]),
      let ocsp = OCSPSettings(record: record["ocsp"]), let token = try? TokenParameters(record: record["token"])
    else { throw Self.damaged }
    self.init(certificateText: text, certificates: certificates, displayName: displayName)
    self.constraints = constraints
    metadataExtensions = record["metadata_extensions"]?.arrayValue?.compactMap(\.stringValue)
    self.ocsp = ocsp
    self.token = token
  }

  var encoded: [UInt8] {
    var record: JSONObject = [
      "certificate": .string(certificateText), "display_name": .string(displayName),
      "constraints": .object(constraints.record), "ocsp": .object(ocsp.record), "token": .object(token.record),
    ]
    if let metadataExtensions { record["metadata_extensions"] = .strings(metadataExtensions) }
    return JSONText(record).bytes
  }

  /// The response to a read.
  var responseFields: JSONObject {
    var object = token.responseFields
    object["certificate"] = .string(certificateText)
    object["display_name"] = .string(displayName)
    object["allowed_metadata_extensions"] = metadataExtensions.map { .strings($0) } ?? .null
    for member in constraints.responseFields.members + ocsp.responseFields.members {
      object[member.name] = member.value
    }
    return object.sorted
  }
}
