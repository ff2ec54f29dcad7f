package import Barrier
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// Takes snapshots of an active node.
package struct SnapshotWriter: NodePart {
  /// It is generated while it is sent.
  package typealias File = @Sendable (_ send: ([UInt8]) throws -> Void) throws -> Void

  private static let maxNamedValues: Int = 100

  package let context: NodeContext
  package let barrier: Barrier
  package let clusterID: String
  package let history: DataHistory

  package func take(by author: SnapshotAuthor) throws -> File {
    guard let status = composition.storageStatus?() else { throw EngineError.invalid("raft storage is not in use") }
    let snapshot = try composition.store.snapshot()
    let state = try history.state(ofSnapshotAt: snapshot.index)
    let now = composition.clock.now()
    let measure = try checkedMeasure(of: snapshot)
    var fields: JSONObject = [
      "Version": 1, "ID": .string("\(status.term)-\(snapshot.index)-\(now.nanoseconds / 1_000_000)"),
      "Index": .int(snapshot.index), "Term": .int(status.term), "Size": .int(measure.stateBytes),
      "Keys": .int(measure.keys), "Time": .string(now.rfc3339), "ClusterID": .string(clusterID),
      "Configuration": .strings(composition.cluster?.status.members.map(\.name) ?? []),
    ]
    author.add(to: &fields)
    if let state {
      try SnapshotState(server: author.id, data: state).add(to: &fields) {
        try barrier.clusterMAC(of: $0, purpose: SnapshotState.purpose)
      }
    }
    let meta = JSONText(fields).bytes
    let sums = SnapshotArchive.sumsText(meta: meta, stateDigest: measure.stateDigest)
    let sealedSums = try SnapshotSums.seal(sums, with: barrier.currentRootKey, random: composition.random)
    log.info("creating a snapshot", [("keys", "\(measure.keys)"), ("bytes", "\(measure.stateBytes)")])
    return { send in
      try SnapshotArchive.write(
        snapshot, measure, meta: meta, sealedSums: sealedSums, time: now.seconds, to: send)
    }
  }

  /// Damaged data must not become a backup, so this checks the order of the keys and decrypts every value. After a
  /// salvage, which has no key, this is how an operator learns which values are damaged.
  private func checkedMeasure(of snapshot: any StoreSnapshot) throws -> SnapshotArchive.Measure {
    func refusal(_ reason: String) -> EngineError {
      log.error("no snapshot was taken, because the stored data is damaged", [("reason", reason)])
      return EngineError(status: 500, messages: ["the stored data is damaged: \(reason)"])
    }
    var check = try barrier.copyCheck()
    var previous: [UInt8]?
    var unreadable: [String] = []
    func unreadableValues() -> EngineError {
      let names = unreadable.map(\.debugDescription).joined(separator: ", ")
      return refusal("the value\(unreadable.count == 1 ? "" : "s") of \(names) cannot be decrypted")
    }
    let measure = try SnapshotArchive.measure(snapshot) { key, value in
      let name = String(decoding: key, as: UTF8.self)
      guard previous?.lexicographicallyPrecedes(key) != false else {
        throw refusal("the key \(name.debugDescription) is out of order")
      }
      previous = key
      do {
        try check.check(name, value)
        if name == StoragePaths.sealConfiguration { _ = try SealConfiguration(bytes: value) }
      } catch {
        unreadable.append(name)
        if unreadable.count == Self.maxNamedValues { throw unreadableValues() }
      }
    }
    if !unreadable.isEmpty { throw unreadableValues() }
    do { try check.finish() } catch { throw refusal("the keyring is missing or incomplete") }
    return measure
  }
}
