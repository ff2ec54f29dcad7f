import JSONText
internal import Primitives
package import SealAPI
import SecretMemory
internal import StorageAPI

/// The number of shares of a key, and how many of them are needed.
package struct ShareConfiguration: Sendable, Equatable {
  package static let empty = ShareConfiguration(shares: 0, threshold: 0)

  package var shares: Int
  package var threshold: Int

  package init(shares: Int, threshold: Int) {
    self.shares = shares
    self.threshold = threshold
  }

  /// The validation error, whose text clients match; nil if the numbers are valid.
  package var validationError: String? {
    if shares < 1 { return "shares must be at least one" }
    if shares > 255 { return "shares must be less than 256" }
    if threshold < 1 { return "threshold must be at least one" }
    if shares > 1 && threshold == 1 { return "threshold must be greater than one for multiple shares" }
    if threshold > shares { return "threshold cannot be larger than shares" }
    return nil
  }
}

/// The root key, wrapped by an automatic seal.
package struct SealedRootKey: Sendable, Equatable {
  /// The seal's name in the configuration.
  package var name: String
  package var type: String
  package var key: SealedKey

  /// The wrapped root keys of a node that does not run. None if it is not initialised.
  /// - Parameter read: returns the stored value of a key.
  package static func stored(_ read: (String) throws -> [UInt8]?) throws -> [SealedRootKey] {
    try read(StoragePaths.sealConfiguration).map { try SealConfiguration(bytes: $0).seals } ?? []
  }
}

/// A key that is split into shares, and the root key that it wraps.
struct UnsealKeySet: Sendable, Equatable {
  /// The name of the set that the initialisation creates.
  static let firstName = "default"

  var name: String
  var shares: ShareConfiguration
  var rootKey: SealedKey
  /// For an additional set: the private key that unwraps the root key, wrapped by the key of the set. Nil for a set
  /// whose key wraps the root key directly.
  var privateKey: [UInt8]?

  /// - Throws: if `key` is not the key of this set.
  func unwrap(with key: SecretBytes, _ seals: ConfiguredSeals) throws -> SecretBytes {
    guard let privateKey else { return try seals.shares(key).unwrap(rootKey) }
    return try UnsealKeyPair.unwrap(rootKey, privateKey: privateKey, setKey: key)
  }
}

/// How the node is unsealed. It is not encrypted, because a sealed node must read it. A node is initialised if this
/// value exists.
///
/// Each seal and each set of unseal keys can unseal the node on its own.
struct SealConfiguration: Sendable, Equatable {
  var seals: [SealedRootKey] = []
  var keySets: [UnsealKeySet] = []
  /// The shares that approve key operations on a node with an automatic seal. They cannot unwrap the root key. Nil if
  /// there are none.
  var recovery: ShareConfiguration?

  /// The shares that approve operations on the node's keys.
  var authority: ShareConfiguration { seals.isEmpty ? keySets.first?.shares ?? .empty : recovery ?? .empty }
}

/// The seal configuration with its commit index, so that a change fails if the configuration has changed in between.
struct StoredSealConfiguration: Sendable {
  let value: SealConfiguration
  let bytes: [UInt8]
  let index: CommitIndex

  init(_ stored: StoredValue) throws {
    value = try SealConfiguration(bytes: stored.bytes)
    bytes = stored.bytes
    index = stored.index
  }

  /// Starts a batch that replaces the configuration. It fails if the configuration was changed in the meantime.
  func replacing(with configuration: SealConfiguration) -> WriteBatch {
    var batch = WriteBatch(preconditions: [.unchanged(key: StoragePaths.sealConfiguration, since: index)])
    batch.put(StoragePaths.sealConfiguration, configuration.bytes)
    return batch
  }
}

// MARK: Stored format

extension SealConfiguration {
  /// Increase this with each change that earlier versions would misunderstand.
  private static let version: Int64 = 2

  var bytes: [UInt8] {
    var record: JSONObject = ["version": .int(Self.version)]
    record["seals"] = .array(
      seals.map { seal in
        ["name": .string(seal.name), "type": .string(seal.type), "root_key": .object(seal.key.json)]
      })
    record["unseal_keys"] = .array(
      keySets.map { set in
        var record: JSONObject = [
          "name": .string(set.name), "shares": .int(set.shares.shares), "threshold": .int(set.shares.threshold),
          "root_key": .object(set.rootKey.json),
        ]
        if let privateKey = set.privateKey { record["private_key"] = .string(Base64.encode(privateKey)) }
        return .object(record)
      })
    if let recovery {
      record["recovery_keys"] = ["shares": .int(recovery.shares), "threshold": .int(recovery.threshold)]
    }
    return JSONText(record).bytes
  }

  init(bytes: [UInt8]) throws {
    guard let record = try? JSONParser.parse(bytes) else { throw Self.unreadable }
    switch record["version"]?.int64Value {
    case nil: try self.init(firstVersion: record)
    case Self.version: try self.init(record)
    case .some:
      throw StoreError.damaged("a newer version of this program wrote the seal configuration: run that version")
    }
  }

  private init(_ record: JSONValue) throws {
    guard let seals = record["seals"]?.arrayValue, let keySets = record["unseal_keys"]?.arrayValue else {
      throw Self.unreadable
    }
    for seal in seals {
      guard let name = seal["name"]?.stringValue, let type = seal["type"]?.stringValue else { throw Self.unreadable }
      self.seals.append(SealedRootKey(name: name, type: type, key: try Self.rootKey(seal)))
    }
    for set in keySets {
      guard let name = set["name"]?.stringValue, let shares = ShareConfiguration(set) else { throw Self.unreadable }
      var keySet = UnsealKeySet(name: name, shares: shares, rootKey: try Self.rootKey(set))
      if let privateKey = set["private_key"]?.stringValue {
        guard let decoded = try? Base64.decode(privateKey) else { throw Self.unreadable }
        keySet.privateKey = decoded
      }
      self.keySets.append(keySet)
    }
    recovery = record["recovery_keys"].flatMap { ShareConfiguration($0) }
    if self.seals.isEmpty && self.keySets.isEmpty { throw Self.unreadable }
  }

  /// Version 1 has one seal without a name, and the numbers of shares next to it.
  private init(firstVersion record: JSONValue) throws {
    guard let type = record["type"]?.stringValue, let shares = ShareConfiguration(record) else { throw Self.unreadable }
    let key = try Self.rootKey(record)
    if type == ConfiguredSeals.sharesType {
      keySets = [UnsealKeySet(name: UnsealKeySet.firstName, shares: shares, rootKey: key)]
    } else {
      seals = [SealedRootKey(name: type, type: type, key: key)]
      recovery = ShareConfiguration(record, prefix: "recovery_").flatMap { $0 == .empty ? nil : $0 }
    }
  }

  private static func rootKey(_ record: JSONValue) throws -> SealedKey {
    guard let stored = record["root_key"], let key = try? SealedKey(json: stored) else { throw unreadable }
    return key
  }

  private static let unreadable = StoreError.damaged("the seal configuration cannot be read; restore a snapshot")
}

extension ShareConfiguration {
  init?(_ record: JSONValue, prefix: String = "") {
    guard let shares = record[prefix + "shares"]?.int64Value.flatMap(Int.init(exactly:)),
      let threshold = record[prefix + "threshold"]?.int64Value.flatMap(Int.init(exactly:))
    else { return nil }
    self.init(shares: shares, threshold: threshold)
  }
}
