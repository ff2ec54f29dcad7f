import Primitives

/// The client that makes a request.
package struct AuditCaller {
  fileprivate let memory: AuditCallerCache
  let auth: () -> AuditAuth

  /// - Parameters:
  ///   - memory: a cache for the same client with the same policies.
  ///   - auth: called if the cache has nothing for a device.
  package init(_ memory: AuditCallerCache, auth: @escaping () -> AuditAuth) {
    self.memory = memory
    self.auth = auth
  }

  package init(_ auth: AuditAuth) { self.init(AuditCallerCache()) { auth } }

  func serialized(for device: AuditDeviceHandle) -> AuditCallerCache.SerializedAuth {
    if let cached = memory.find(device) { return cached }
    let auth = auth()
    var writer = EntryWriter(device, reserving: 512)
    writer.auth(auth)
    let new = AuditCallerCache.SerializedAuth(
      device: device.number, json: writer.bytes, token: writer.hashed(auth.clientToken),
      accessor: writer.hashed(auth.accessor))
    // Don't cache unhashed tokens: they must not stay in memory as long as the client's cached token.
    if !device.options.isRaw { memory.insert(new) }
    return new
  }
}

/// Caches what devices write about a client, for all its requests. It contains hashes of tokens, never the tokens.
package final class AuditCallerCache: Sendable {
  /// The JSON text for one device.
  final class SerializedAuth: Sendable {
    fileprivate let device: UInt64
    let json: [UInt8]
    /// JSON strings. Empty if there is no value, or if the device does not hash it.
    let token: [UInt8]
    let accessor: [UInt8]

    init(device: UInt64, json: [UInt8], token: [UInt8], accessor: [UInt8]) {
      self.device = device
      self.json = json
      self.token = token
      self.accessor = accessor
    }

    /// The client's own token and accessor with their hashes, so that they need not be hashed again.
    func hashedTexts(token tokenText: String, accessor accessorText: String) -> [HashedText] {
      var texts: [HashedText] = []
      texts.reserveCapacity(2)
      if !token.isEmpty { texts.append(HashedText(text: tokenText, quoted: token)) }
      if !accessor.isEmpty { texts.append(HashedText(text: accessorText, quoted: accessor)) }
      return texts
    }
  }

  private static let maxDevices = 4
  private let serialized = Locked<[SerializedAuth]>([])

  package init() {}

  fileprivate func find(_ device: AuditDeviceHandle) -> SerializedAuth? {
    serialized.withLock { serialized in
      for auth in serialized where auth.device == device.number { return auth }
      return nil
    }
  }

  fileprivate func insert(_ new: SerializedAuth) {
    serialized.withLock { serialized in
      if serialized.count >= Self.maxDevices { serialized.removeFirst() }
      serialized.append(new)
    }
  }
}
