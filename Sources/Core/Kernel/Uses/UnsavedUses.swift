internal import EngineAPI
internal import JSONText
internal import Primitives

/// The uses that are not stored yet, in limited memory. The order in which they are added does not matter.
struct UnsavedUses: Sendable, Equatable {
  struct Object: Sendable, Hashable {
    let namespace: NamespaceID
    let mountID: ByteKey
    /// See `UseLayout`.
    let name: ByteKey

    fileprivate var bytes: Int { name.string.utf8.count + 128 }
  }

  struct Change: Sendable, Equatable {
    var record: UseRecord = UseRecord()
    /// The object may exist again, so only the leader can tell whether its record is to be deleted.
    var wasDeleted: Bool = false
  }

  static let maxBytes: Int = 32 << 20
  static let batchSize: Int = 500

  private(set) var changes: [Object: Change] = [:]
  /// The day on which uses were found to be lost, or 0.
  var loss: Int64 = 0
  private var bytes: Int = 0

  var isEmpty: Bool { changes.isEmpty && loss == 0 }

  mutating func add(_ effect: UseLayout.Effect, to object: Object, day: Int64) {
    var change = Change()
    switch effect {
    case .used: change.record.used = day
    case .written: change.record.written = day
    case .deleted: change.wasDeleted = true
    }
    add(change, to: object)
  }

  mutating func merge(_ other: UnsavedUses) {
    loss = max(loss, other.loss)
    for (object, change) in other.changes { add(change, to: object) }
  }

  private mutating func add(_ change: Change, to object: Object) {
    var merged = change
    if let earlier = changes[object] {
      merged.record.merge(earlier.record)
      merged.wasDeleted = change.wasDeleted || earlier.wasDeleted
    } else if bytes + object.bytes <= Self.maxBytes {
      bytes += object.bytes
    } else {
      loss = max(loss, change.record.used, change.record.written)
      return
    }
    changes[object] = merged
  }

  /// As many as one commit takes.
  var batch: UnsavedUses {
    var batch = UnsavedUses()
    batch.loss = loss
    for (object, change) in changes.prefix(Self.batchSize) { batch.add(change, to: object) }
    return batch
  }

  /// - Parameter batch: the last one. Nothing must have been added since.
  mutating func remove(_ batch: UnsavedUses) {
    for object in batch.changes.keys where changes.removeValue(forKey: object) != nil { bytes -= object.bytes }
    loss = 0
    // An empty dictionary keeps its capacity.
    if changes.isEmpty { self = UnsavedUses() }
  }
}

/// The form in which a standby sends a batch to the leader.
extension UnsavedUses {
  var encoded: [UInt8] {
    let rows = changes.map { (object, change) -> JSONValue in
      [
        "namespace": .string(object.namespace.description), "mount": .string(object.mountID.string),
        "name": .string(object.name.string), "record": .object(change.record.storedFields),
        "deleted": .bool(change.wasDeleted),
      ]
    }
    return JSONText(["changes": .array(rows), "loss": .int(loss)] as JSONObject).bytes
  }

  init?(encoded: [UInt8]) {
    guard let batch = try? JSONParser.parse(encoded), let rows = batch["changes"]?.arrayValue,
      rows.count <= Self.batchSize, let day = batch["loss"]?.int64Value
    else { return nil }
    self.init()
    loss = day
    for row in rows {
      guard let namespace = row["namespace"]?.stringValue.flatMap({ NamespaceID($0) }),
        let mountID = row["mount"]?.stringValue, let name = row["name"]?.stringValue,
        let fields = row["record"]?.objectValue, let record = try? UseRecord(storedFields: fields)
      else { return nil }
      add(
        Change(record: record, wasDeleted: row["deleted"]?.boolValue ?? false),
        to: Object(namespace: namespace, mountID: ByteKey(mountID), name: ByteKey(name)))
    }
  }
}
