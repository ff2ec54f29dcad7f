internal import EngineAPI
internal import IdentityTokens
internal import JOSE
internal import JSONText
internal import Primitives

extension IdentityEngine {
  static let oidcKeyRoutes: [Route<IdentityEngine>] = [
    Route(
      "oidc/key/", summary: "The names of all keys",
      [.list: { engine, _ in .keys(try engine.oidc.names(NamedKey.self)) }]),
    Route(
      "oidc/key/{name}", fields: [.name("The name of the key.")] + NamedKey.fields,
      summary: "A key that signs identity tokens",
      help: """
        The key `default` always exists. A key cannot be deleted while roles or clients use it.

        Signing keys are stored encrypted, like all other data. Restoring a snapshot restores its keys, so tokens \
        that newer keys signed are rejected.
        """,
      [
        .read: { try $0.oidc.response(NamedKey.self, $1) }, .update: { try $0.writeKey($1) },
        .delete: { try $0.deleteKey($1) },
      ]),
    Route(
      "oidc/key/{name}/rotate", fields: [.name("The name of the key."), NamedKey.verificationTTL.description],
      summary: "Rotates the key: the next signing key is used from now on", [.update: { try $0.rotateKey($1) }]),
  ]

  private func writeKey(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    return try oidc.change { changes in
      let existing = try oidc.read(NamedKey.self, name)
      let key: NamedKey = try oidc.updated(by: call)
      try check(key, name)
      changes.put(name, key)
      guard let existing, var ring = try oidc.loadRing(name) else { return .none }
      if existing.algorithm != key.algorithm {
        guard !ring.isFull else { throw Self.tooManyKeys }
        try ring.replace(
          at: call.now, rules: existing.rules, signing: oidc.newKey(of: key), next: oidc.newKey(of: key))
      } else if ring.isDue(call.now) {
        try ring.rotateIfDue(at: call.now, rules: existing.rules, newKey: oidc.newKey(of: key))
      }
      ring.shorten(to: key.rules.rotationPeriod, now: call.now)
      try changes.put(name, ring: ring)
      return .none
    }
  }

  private func check(_ key: NamedKey, _ name: String) throws {
    guard key.rules.rotationPeriod >= .minutes(1) else {
      throw EngineError.invalid("rotation_period must be at least one minute")
    }
    guard key.rules.verificationTTL.nanoseconds / 10 <= key.rules.rotationPeriod.nanoseconds else {
      throw EngineError.invalid("verification_ttl cannot be longer than 10x rotation_period")
    }
    let verification = key.rules.verificationTTL
    if try oidc.all(OIDCRole.self).contains(where: { $0.value.key == name && $0.value.ttl > verification }) {
      throw EngineError.invalid(
        "unable to update key \"\(name)\" because it is currently referenced by one or more roles with a token ttl "
          + "greater than \(verification.seconds) seconds")
    }
    if try oidc.all(OIDCClient.self).contains(where: { $0.value.key == name && $0.value.idTokenTTL > verification }) {
      throw EngineError.invalid(
        "unable to update key \"\(name)\" because it is currently referenced by one or more clients with an "
          + "id_token_ttl greater than \(verification.seconds) seconds")
    }
  }

  private static let tooManyKeys = EngineError.invalid(
    "too many old keys are still published; wait, or rotate with a shorter verification_ttl")

  private func rotateKey(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    let override = try call[NamedKey.verificationTTL]
    return try oidc.change { changes in
      guard let key = try oidc.read(NamedKey.self, name) else {
        throw EngineError.invalid("no named key found at \"\(name)\"")
      }
      var ring = try oidc.currentRing(name, key, now: call.now, &changes)
      let verification = override ?? key.rules.verificationTTL
      ring.removeExpired(before: call.now)
      guard !ring.isFull else { throw Self.tooManyKeys }
      try ring.rotate(at: call.now, rules: key.rules, verificationTTL: verification, newKey: oidc.newKey(of: key))
      try changes.put(name, ring: ring)
      return .none
    }
  }

  private func deleteKey(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    return try oidc.change { changes in
      if name == NamedKey.defaultName { throw EngineError.invalid("deletion of key \"\(name)\" not allowed") }
      let roles = try oidc.all(OIDCRole.self).filter { $0.value.key == name }.map(\.name)
      if !roles.isEmpty { throw Self.referenced("key", name, by: "roles", roles) }
      let clients = try oidc.all(OIDCClient.self).filter { $0.value.key == name }.map(\.name)
      if !clients.isEmpty { throw Self.referenced("key", name, by: "clients", clients) }
      changes.delete(NamedKey.self, name)
      changes.deleteRing(name)
      return .none
    }
  }

  static func referenced(_ kind: String, _ name: String, by referrers: String, _ names: [String]) -> EngineError {
    .invalid(
      "unable to delete \(kind) \"\(name)\" because it is currently referenced by these \(referrers): "
        + names.joined(separator: ", "))
  }
}
