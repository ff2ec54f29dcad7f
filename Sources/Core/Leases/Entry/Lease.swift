package import EngineAPI
package import JSONText
package import Primitives

/// A secret that the engine must revoke when the lease ends.
package struct Lease: Sendable, Equatable {
  /// The state of the revocation, once it has started.
  package struct Revocation: Sendable, Equatable {
    /// The time of the next attempt. Nil if the lease is irrevocable: all attempts of the backoff have failed.
    package var due: Timestamp?
    package var attempts = 0
    /// The error of the last failed attempt; empty if none has failed.
    package var failure = ""
  }

  /// `<path of the request that created it>/<24 letters and digits>`, with the suffix of its namespace.
  package let id: String
  /// The accessor of the mount whose engine created the secret.
  package var mountAccessor: String
  package var kind: String
  package var data: JSONObject
  package var issued: Timestamp
  package var expires: Timestamp
  package var lastRenewal: Timestamp?
  /// The TTL that was granted last.
  package var ttl: TimeSpan
  /// The maximum TTL that the engine allows, from `issued` on; zero for the mount's maximum.
  package var maxTTL: TimeSpan
  package var renewable: Bool
  /// The ID of the token that owns the lease (`LeaseOwner.id`); empty for none.
  package var owner: String
  /// The expiry of a batch token that created the lease. The lease cannot outlive it.
  package var ownerExpires: Timestamp?
  package var revocation: Revocation?

  /// The namespace of its mount. Its owner can be in an ancestor.
  package var namespaceID: NamespaceID { NamespaceID(suffixOf: id) }

  /// The unique last part of the ID.
  var name: String { Self.name(id) }

  static func name(_ id: String) -> String {
    guard let slash = id.lastIndex(of: "/") else { return id }
    return String(id[id.utf8.index(after: slash)...])
  }

  /// The time at which the lease must be processed next; nil if it is irrevocable.
  var due: Timestamp? { revocation.map(\.due) ?? expires }
  package var isIrrevocable: Bool { revocation.map { $0.due == nil } ?? false }
  /// Whether an attempt to revoke it has failed, and it is not irrevocable.
  var isRetrying: Bool { revocation.map { $0.due != nil && $0.attempts > 0 } ?? false }

  /// False if the lease has expired or its revocation has started.
  package func isAlive(_ now: Timestamp) -> Bool { revocation == nil && now < expires }

  /// The data that the engine needs to renew or revoke the secret.
  var request: LeaseRequest {
    var request = LeaseRequest(kind: kind, internalData: data, ttl: ttl, maxTTL: maxTTL, renewable: renewable)
    request.issued = issued
    request.id = id
    return request
  }
}

/// The information about a lease that clients see. The lease can belong to an engine's secret or to a token.
package struct LeaseSummary: Sendable, Equatable {
  package var id: String
  package var issued: Timestamp
  package var expires: Timestamp
  package var lastRenewal: Timestamp?
  package var renewable: Bool

  /// The `data` of a lookup.
  package func lookupObject(now: Timestamp) -> JSONObject {
    [
      "expire_time": .string(expires.rfc3339), "id": .string(id), "issue_time": .string(issued.rfc3339),
      "last_renewal": lastRenewal.map { .string($0.rfc3339) } ?? .null, "renewable": .bool(renewable),
      "ttl": .int(max(0, (expires - now).seconds)),
    ]
  }
}
