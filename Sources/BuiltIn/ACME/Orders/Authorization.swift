package import JSONText
package import Primitives

/// Whether an account controls an identifier (RFC 8555, section 7.1.4), and the ways to validate that.
package struct Authorization: Sendable, Equatable {
  package enum Status: String, Sendable { case pending, valid, invalid, expired, deactivated }

  package let id: String
  package let identifier: ACMEIdentifier
  package private(set) var status = Status.pending
  package private(set) var challenges: [Challenge]
  /// For a pending authorisation, the client has this long to complete a challenge.
  package private(set) var expires: Timestamp

  private static let pendingLifetime = TimeSpan.hours(24)
  private static let validLifetime = TimeSpan.hours(24 * 30)

  package init(id: String, _ identifier: ACMEIdentifier, now: Timestamp, random: RandomSource) {
    self.id = id
    self.identifier = identifier
    expires = now + Self.pendingLifetime
    challenges = Challenge.Kind.allCases.filter { $0.canValidate(identifier) }.map { kind in
      Challenge(kind, token: Base64.encode(random.bytes(32), alphabet: .url, padded: false))
    }
  }

  package func challenge(_ kind: Challenge.Kind) -> Challenge? { challenges.first { $0.kind == kind } }

  package func status(at now: Timestamp) -> Status {
    (status == .pending || status == .valid) && now >= expires ? .expired : status
  }

  /// The client says that the challenge is ready for validation.
  /// - Returns: whether the server has to check it now. False if it is already doing so.
  package mutating func accept(_ kind: Challenge.Kind, now: Timestamp) throws(ACMEProblem) -> Bool {
    guard let index = challenges.firstIndex(where: { $0.kind == kind }) else {
      throw ACMEProblem(.malformed, "the authorization has no such challenge")
    }
    guard status(at: now) == .pending else {
      throw ACMEProblem(.malformed, "the authorization is \(status(at: now).rawValue), not pending")
    }
    if challenges[index].status == .processing { return false }
    challenges[index].status = .processing
    return true
  }

  /// The client gives the authorisation up (RFC 8555, section 7.5.2).
  package mutating func deactivate(now: Timestamp) throws(ACMEProblem) {
    guard [.pending, .valid, .deactivated].contains(status(at: now)) else {
      throw ACMEProblem(.malformed, "the authorization is \(status(at: now).rawValue), so it cannot be deactivated")
    }
    status = .deactivated
    for index in challenges.indices { challenges[index].status = .invalid }
  }

  /// The server has finished the validation of a challenge.
  /// - Parameter problem: nil if the validation succeeded.
  package mutating func finish(_ kind: Challenge.Kind, _ problem: ACMEProblem?, now: Timestamp) {
    guard let index = challenges.firstIndex(where: { $0.kind == kind }), challenges[index].status == .processing,
      status == .pending
    else { return }
    if let problem {
      challenges[index].status = .invalid
      challenges[index].problem = problem
      status = .invalid
    } else {
      challenges[index].status = .valid
      challenges[index].validated = now
      status = .valid
      expires = now + Self.validLifetime
    }
  }
}

/// One way to validate that an account controls an identifier (RFC 8555, section 8; RFC 8737).
package struct Challenge: Sendable, Equatable {
  /// In the order in which clients get them.
  package enum Kind: String, Sendable, CaseIterable {
    case http = "http-01"
    case dns = "dns-01"
    case tlsALPN = "tls-alpn-01"

    /// Only a DNS record can validate that a client controls all names below a domain. Addresses have no records.
    func canValidate(_ identifier: ACMEIdentifier) -> Bool {
      switch self {
      case .http: !identifier.isWildcard
      case .dns: identifier.kind == .dns
      case .tlsALPN: identifier.kind == .dns && !identifier.isWildcard
      }
    }
  }

  package enum Status: String, Sendable { case pending, processing, valid, invalid }

  package let kind: Kind
  package let token: String
  package fileprivate(set) var status = Status.pending
  package fileprivate(set) var validated: Timestamp?
  package fileprivate(set) var problem: ACMEProblem?

  init(_ kind: Kind, token: String) {
    self.kind = kind
    self.token = token
  }
}

// MARK: Stored form

extension Authorization {
  package var record: JSONObject {
    [
      "id": .string(id), "identifier": .object(identifier.json), "status": .string(status.rawValue),
      "expires": .string(expires.rfc3339), "challenges": .array(challenges.map { .object($0.record) }),
    ]
  }

  /// Nil for anything but the stored form.
  package init?(record: JSONValue) {
    guard let id = record["id"]?.stringValue, let identifier = record["identifier"],
      let identifier = try? ACMEIdentifier(json: identifier),
      let status = record["status"]?.stringValue.flatMap(Status.init),
      let expires = record["expires"]?.stringValue.flatMap({ Timestamp(rfc3339: $0) }),
      let challenges = record["challenges"]?.arrayValue
    else { return nil }
    self.id = id
    self.identifier = identifier
    // A record can also have this flag beside the status `invalid`.
    self.status = record["deactivated"] == true ? .deactivated : status
    self.expires = expires
    self.challenges = challenges.compactMap { Challenge(record: $0) }
  }
}

extension Challenge {
  fileprivate var record: JSONObject {
    var record: JSONObject = [
      "type": .string(kind.rawValue), "token": .string(token), "status": .string(status.rawValue),
    ]
    if let validated { record["validated"] = .string(validated.rfc3339) }
    if let problem { record["error"] = .object(problem.json) }
    return record
  }

  fileprivate init?(record: JSONValue) {
    guard let kind = record["type"]?.stringValue.flatMap(Kind.init), let token = record["token"]?.stringValue,
      let status = record["status"]?.stringValue.flatMap(Status.init)
    else { return nil }
    self.init(kind, token: token)
    self.status = status
    validated = record["validated"]?.stringValue.flatMap { Timestamp(rfc3339: $0) }
    problem = record["error"].flatMap { ACMEProblem(json: $0) }
  }
}
