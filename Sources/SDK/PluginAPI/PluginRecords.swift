package import EngineAPI
package import JSONText
package import Primitives

/// What a plugin gets back to renew or revoke a secret.
///
/// All of it is in the lease's internal data, which programs without plugins keep when they rewrite a lease.
package struct PluginSecretRecord: Sendable, Equatable {
  package static let leaseKind: String = "plugin"

  /// That of the request which issued the secret, below the mount.
  package let path: String
  package var internalData: JSONObject
  /// The data of the response, in which some plugins find what to revoke. Nil if a migration has dropped it.
  package var response: JSONObject?

  package init(path: String, internalData: JSONObject, response: JSONObject?) {
    self.path = path
    self.internalData = internalData
    self.response = response
  }

  /// - Parameter mountPath: the beginning of the lease's ID.
  package init(_ lease: LeaseRequest, mountPath: String) {
    let record = lease.internalData
    guard let path = record["path"]?.stringValue, let own = record["internal"]?.objectValue,
      lease.kind == Self.leaseKind
    else {
      // Such a lease has only the plugin's own data. Its ID is the path and a random name.
      let segments = lease.id.utf8.dropFirst(mountPath.utf8.count).split(separator: UInt8(ascii: "/")).dropLast()
      self.init(path: segments.map { Substring($0) }.joined(separator: "/"), internalData: record, response: nil)
      return
    }
    self.init(path: path, internalData: own, response: record["response"]?.objectValue)
  }

  package var stored: JSONObject {
    ["path": .string(path), "internal": .object(internalData), "response": response.map { .object($0) } ?? .null]
  }
}

/// What a plugin gets back to renew a login, beyond what the token has. It is the login's internal data.
package struct PluginLoginRecord: Sendable, Equatable {
  /// That of the login, below the mount.
  package let path: String
  package let internalData: JSONObject
  /// Empty for none.
  package var alias: String = ""
  package var aliasMetadata: StringMap<String> = [:]
  package var groups: [String] = []

  package init(path: String, internalData: JSONObject) {
    self.path = path
    self.internalData = internalData
  }

  package init(stored record: JSONObject) {
    guard let path = record["path"]?.stringValue, let own = record["internal"]?.objectValue else {
      // A migrated token can have only the plugin's own data.
      self.init(path: "login", internalData: record)
      return
    }
    self.init(path: path, internalData: own)
    alias = record["alias"]?.stringValue ?? ""
    for member in record["alias_metadata"]?.objectValue?.members ?? [] {
      aliasMetadata[member.name] = member.value.stringValue
    }
    groups = record["groups"]?.arrayValue?.compactMap(\.stringValue) ?? []
  }

  package var stored: JSONObject {
    [
      "path": .string(path), "internal": .object(internalData), "alias": .string(alias),
      "alias_metadata": .object(JSONObject(aliasMetadata.map { ($0.key, .string($0.value)) })),
      "groups": .strings(groups),
    ]
  }
}
