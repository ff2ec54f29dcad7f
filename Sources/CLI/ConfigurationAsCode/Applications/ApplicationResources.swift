internal import Primitives

// What an application has in the PKI, database and transit engines.

struct ApplicationCertificate: Sendable {
  static let keyBits: StringMap<Int64> = ["ec": 256, "rsa": 2048]
  static let usages: [String] = ["server", "client"]

  let name: String
  /// The first one is the common name.
  let domains: [String]
  let ttl: TimeSpan
  let keyType: String
  let usages: [String]
}

/// A database user that exists, and whose password Coffer rotates.
struct ApplicationStaticRole: Sendable {
  let name: String
  /// The connection. Empty for that of the application.
  var database: String
  let username: String
  let rotationPeriod: TimeSpan

  /// As `app_permissions` names it. A user's name means something else in each database.
  var user: String { "\(database)/\(username)" }
}

struct ApplicationTransitKey: Sendable {
  /// The rules of a policy for each operation, below the mount. `%` is the key.
  static let paths: StringMap<[String]> = [
    "encrypt": ["encrypt/%"], "decrypt": ["decrypt/%"], "rewrap": ["rewrap/%"], "datakey": ["datakey/+/%"],
    "sign": ["sign/%", "sign/%/+"], "verify": ["verify/%", "verify/%/+"], "hmac": ["hmac/%", "hmac/%/+"],
  ]

  let name: String
  let type: String
  let operations: [String]
  /// Zero for never.
  let rotationPeriod: TimeSpan

  static func defaultOperations(ofType type: String) -> [String] {
    if type == "hmac" { return ["hmac", "verify"] }
    return type.hasPrefix("ecdsa") || type == "ed25519" ? ["sign", "verify"] : ["encrypt", "decrypt"]
  }
}
