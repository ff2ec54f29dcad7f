package import JSONText
package import Primitives

/// A request for a certificate (RFC 8555, section 7.1.3).
package struct Order: Sendable, Equatable {
  package enum Status: String, Sendable { case pending, ready, processing, valid, invalid }

  private static let lifetime = TimeSpan.hours(24)

  package let id: String
  package let identifiers: [ACMEIdentifier]
  package let authorizations: [String]
  package let created: Timestamp
  package let expires: Timestamp
  /// The serial number of the certificate, with hyphens; nil until it is issued.
  package private(set) var certificate: String?
  /// When the certificate ends.
  package private(set) var certificateExpires: Timestamp?

  /// - Parameter authorizations: one for each identifier, in the same order.
  package init(id: String, _ authorizations: [Authorization], now: Timestamp) {
    self.id = id
    identifiers = authorizations.map(\.identifier)
    self.authorizations = authorizations.map(\.id)
    created = now
    expires = now + Self.lifetime
  }

  /// The status follows from the authorisations, so it is not stored.
  package func status(_ authorizations: [Authorization], at now: Timestamp) -> Status {
    if certificate != nil { return .valid }
    let statuses = authorizations.map { $0.status(at: now) }
    if now >= expires || statuses.count < self.authorizations.count { return .invalid }
    if statuses.contains(where: { $0 != .pending && $0 != .valid }) { return .invalid }
    return statuses.allSatisfy { $0 == .valid } ? .ready : .pending
  }

  package func requireReady(_ authorizations: [Authorization], at now: Timestamp) throws(ACMEProblem) {
    let status = status(authorizations, at: now)
    guard status == .ready else {
      throw ACMEProblem(
        .orderNotReady,
        "The request attempted to finalize an order that is not ready to be finalized: order is status "
          + "\(status.rawValue), needs to be in ready state")
    }
  }

  package mutating func finish(certificate serial: String, expires: Timestamp) {
    certificate = serial
    certificateExpires = expires
  }

  // MARK: Stored form

  package var record: JSONObject {
    var record: JSONObject = [
      "id": .string(id), "identifiers": .array(identifiers.map { .object($0.json) }),
      "authorizations": .strings(authorizations), "created": .string(created.rfc3339),
      "expires": .string(expires.rfc3339),
    ]
    if let certificate { record["certificate"] = .string(certificate) }
    if let certificateExpires { record["certificate_expires"] = .string(certificateExpires.rfc3339) }
    return record
  }

  /// Nil for anything but the stored form.
  package init?(record: JSONValue) {
    func time(_ name: String) -> Timestamp? { record[name]?.stringValue.flatMap { Timestamp(rfc3339: $0) } }
    guard let id = record["id"]?.stringValue, let identifiers = record["identifiers"]?.arrayValue,
      let authorizations = record["authorizations"]?.arrayValue, let created = time("created"),
      let expires = time("expires")
    else { return nil }
    self.id = id
    self.identifiers = identifiers.compactMap { try? ACMEIdentifier(json: $0) }
    self.authorizations = authorizations.compactMap(\.stringValue)
    self.created = created
    self.expires = expires
    certificate = record["certificate"]?.stringValue
    certificateExpires = time("certificate_expires")
  }
}
