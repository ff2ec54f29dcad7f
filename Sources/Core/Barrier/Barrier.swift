internal import Cryptography
package import Primitives
package import SecretMemory
package import StorageAPI
internal import Synchronization

/// The encryption layer above the physical store. It encrypts values with AES-256-GCM (`EncryptedRecord`) before it
/// stores them. The root key protects the encryption keys (`Keyring`). Storage keys are not encrypted.
///
/// Threads can call it concurrently. After `seal`, every call throws `.unavailable("Vault is sealed")`.
package final class Barrier: LogicalStore {
  struct UnsealedState: Sendable {
    var keyring: Keyring
    /// The commit that wrote the keyring. It detects concurrent changes of the keyring.
    var keyringIndex: CommitIndex
    var rootKey: SecretBytes
    /// The encryption count of the active term.
    var count: EncryptionCount
  }

  let store: any PhysicalStore
  private let clock: WallClock
  private let random: RandomSource
  private let open: Locked<UnsealedState?>
  private let encryptionLimit: Int64
  private let timings: BarrierTimings?
  private let begunCommits: Atomic<UInt64> = Atomic(0)

  /// The maximum number of encryptions with one key and random nonces (NIST SP 800-38D, section 8.3).
  static let maxEncryptions: Int64 = 1 << 32

  init(
    store: any PhysicalStore, clock: WallClock, random: RandomSource, open: UnsealedState, encryptionLimit: Int64,
    timings: BarrierTimings? = nil
  ) throws(BarrierError) {
    self.store = store
    self.clock = clock
    self.random = random
    self.encryptionLimit = encryptionLimit
    self.timings = timings
    var open = open
    do throws(StoreError) {
      open.count = try Self.count(of: open.keyring.active, in: store)
    } catch {
      throw .store(error)
    }
    self.open = Locked(open)
  }

  // MARK: Values

  package func get(_ key: String) throws(StoreError) -> StoredValue? {
    let start = WallClock.monotonicNanoseconds()
    defer { timings?.read(since: start) }
    guard let stored = try store.get(key), !BarrierKey.isReserved(key) else {
      try checkOpen()
      return nil
    }
    if BarrierKey.isPlaintext(key) {
      try checkOpen()
      return stored
    }
    guard let number = EncryptedRecord.term(of: stored.bytes) else {
      try checkOpen()
      throw Self.damaged(key)
    }
    guard let term = try term(number) else { throw Self.damaged(key) }
    do throws(CryptographyError) {
      let plaintext = try EncryptedRecord.open(stored.bytes, key: key, term: term)
      return StoredValue(bytes: plaintext, index: stored.index)
    } catch {
      throw Self.damaged(key)
    }
  }

  /// Lists keys in the store. Below "core/" this includes the barrier's own records, which `get` does not return.
  package func list(_ prefix: String, after: String?, limit: Int) throws(StoreError) -> [String] {
    try checkOpen()
    let start = WallClock.monotonicNanoseconds()
    defer { timings?.listed(since: start) }
    return try store.list(prefix, after: after, limit: limit)
  }

  /// Changes when a commit begins, whatever its outcome. So a request can tell that it has stored nothing.
  package var commits: UInt64 { begunCommits.load(ordering: .relaxed) }

  package func commit(_ batch: WriteBatch) throws(StoreError) -> CommitIndex {
    begunCommits.wrappingAdd(1, ordering: .relaxed)
    let start = WallClock.monotonicNanoseconds()
    let records = batch.writes.reduce(0) { BarrierKey.encrypts($1) ? $0 + 1 : $0 }
    if records < batch.writes.count, batch.writes.contains(where: { BarrierKey.plaintextKey(of: $0) != nil }),
      try authenticatesPlaintext
    {
      try changeKeyring(alongside: batch) { _ in }
      return try current().keyringIndex
    }
    let (term, step) = try reserve(records)
    var encrypted = WriteBatch(preconditions: batch.preconditions)
    encrypted.writes.reserveCapacity(batch.writes.count + 1)
    do throws(StoreError) {
      for write in batch.writes {
        encrypted.writes.append(try BarrierKey.encrypt(write, term: term, random: random))
      }
      if case .encryptAndStore(let record) = step {
        let key = BarrierKey.count(ofTerm: term.number)
        encrypted.put(key, try BarrierKey.record(record, key: key, term: term, random: random))
      }
      let storeStart = WallClock.monotonicNanoseconds()
      let index = try store.commit(encrypted)
      timings?.committed(onlyDeletes: records == 0, since: start, storeStart: storeStart)
      return index
    } catch {
      if step != .encrypt { recordCountFailure(ofTerm: term.number) }
      throw error
    }
  }

  // MARK: Keys

  package var keyStatus: KeyStatus {
    get throws(StoreError) {
      let open = try current()
      return KeyStatus(
        term: Int(open.keyring.active.number), installTime: open.keyring.active.installTime,
        encryptions: open.count.counted)
    }
  }

  package var rotationConfiguration: RotationConfiguration {
    get throws(StoreError) { try current().keyring.rotation }
  }

  package func setRotationConfiguration(_ configuration: RotationConfiguration) throws(StoreError) {
    try changeKeyring { open in open.keyring.rotation = configuration }
  }

  /// Creates a new key for all later encryptions. Existing values stay readable and are not encrypted again.
  package func rotate() throws(StoreError) {
    try changeKeyring { open throws(CryptographyError) in
      open.keyring = try open.keyring.rotated(now: clock.now(), random: random)
      open.count = EncryptionCount()
    }
  }

  /// The key that protects the keyring. Callers use it to authenticate data, to verify unseal keys, and to unseal the
  /// barrier again.
  package var currentRootKey: SecretBytes {
    get throws(StoreError) { try current().rootKey }
  }

  /// Protects the keyring with another root key (32 bytes). The writes of `batch` are part of the same commit, so the
  /// wrapped form of the new key belongs there.
  package func rotateRootKey(to key: SecretBytes, alongside batch: WriteBatch = WriteBatch()) throws(StoreError) {
    try changeKeyring(alongside: batch) { open in open.rootKey = key }
  }

  /// Rotates the key if that is due, and stores the encryption count. Call it periodically and before `seal`.
  package func maintain(now: Timestamp, rotatesByAge: Bool = true) throws(StoreError) {
    let open = try current()
    let rotation = open.keyring.rotation
    let installed = open.keyring.active.installTime
    // A key from the future was installed while the clock was wrong, so its age is unknown.
    let old =
      rotatesByAge && rotation.interval > .zero && (now - installed >= rotation.interval || installed.isAhead(of: now))
    if rotation.enabled && (open.count.upperBound >= rotation.maxOperations || old) { return try rotate() }
    let due = try withOpen { open in open.count.recordToStore().map { (term: open.keyring.active, record: $0) } }
    guard let due else { return }
    do throws(StoreError) {
      let key = BarrierKey.count(ofTerm: due.term.number)
      var batch = WriteBatch()
      batch.put(key, try BarrierKey.record(due.record, key: key, term: due.term, random: random))
      _ = try store.commit(batch)
    } catch {
      recordCountFailure(ofTerm: due.term.number)
      throw error
    }
  }

  /// Discards all keys. Running calls finish normally.
  package func seal() { open.withLock { $0 = nil } }

  // MARK: Internal

  private static let sealed = StoreError.unavailable("Vault is sealed")

  private static func damaged(_ key: String) -> StoreError {
    .damaged(
      "the stored value of \(key.debugDescription) is damaged or belongs to another storage key: see "
        + "docs/operate/runbooks.md#values-that-cannot-be-decrypted")
  }

  private func checkOpen() throws(StoreError) {
    if open.withLock({ $0 == nil }) { throw Self.sealed }
  }

  func current() throws(StoreError) -> UnsealedState { try withOpen { $0 } }

  private func withOpen<R>(_ body: (inout UnsealedState) -> R) throws(StoreError) -> R {
    let result: R? = open.withLock { open in
      // Take the value out of the optional, because changing a copy would copy the table of keys.
      guard var state = open.take() else { return nil }
      defer { open = state }
      return body(&state)
    }
    guard let result else { throw Self.sealed }
    return result
  }

  /// Counts the encryptions and returns the key for them. Rotates the key first if it has reached its limit.
  private func reserve(_ records: Int) throws(StoreError) -> (Keyring.Term, EncryptionCount.Step) {
    for _ in 0..<2 {
      let reservation: (Keyring.Term, EncryptionCount.Step)? = try withOpen { open in
        if records > 0 && open.count.upperBound >= encryptionLimit { return nil }
        return (open.keyring.active, records > 0 ? open.count.encrypt(records) : .encrypt)
      }
      if let reservation { return reservation }
      try rotate()
    }
    throw .unavailable("the encryption key has reached its limit: rotate it")
  }

  private func recordCountFailure(ofTerm number: UInt32) {
    open.withLock { open in
      if open?.keyring.active.number == number { open?.count.failed() }
    }
  }

  /// The term with that number. If it is unknown, reloads the keyring, because another node may have rotated the key.
  private func term(_ number: UInt32) throws(StoreError) -> Keyring.Term? {
    // Every read calls this, so it does not use `withOpen`, which changes the value.
    let existing = open.withLock { open in open.map { $0.keyring.term(number) } }
    guard let existing else { throw Self.sealed }
    if let existing { return existing }
    try reload()
    return try withOpen { $0.keyring.terms[number] }
  }

  /// Reloads the keyring if the stored one is different.
  private func reload() throws(StoreError) {
    guard let stored = try store.get(BarrierKey.keyring) else {
      throw .damaged("the keyring is missing in the store: restore a snapshot")
    }
    let existing = try current()
    guard stored.index != existing.keyringIndex else { return }
    let keyring: Keyring
    do throws(BarrierError) {
      keyring = try Keyring(sealed: stored.bytes, root: existing.rootKey)
    } catch {
      if case .damaged(let text) = error { throw .damaged(text) }
      throw .unavailable("the root key was changed: seal and unseal again")
    }
    let count = try Self.count(of: keyring.active, in: store)
    try withOpen { open in
      guard open.keyringIndex < stored.index else { return }
      if open.keyring.active.number != keyring.active.number { open.count = count }
      open.keyring = keyring
      open.keyringIndex = stored.index
    }
  }

  private static func rootKeyRecord(_ open: UnsealedState, random: RandomSource) throws(StoreError) -> [UInt8] {
    try BarrierKey.record(
      open.rootKey.withBytes { Array($0) }, key: BarrierKey.rootKey, term: open.keyring.active, random: random)
  }

  /// The root key after another node has changed the keyring. Nil if the keyring is the same as when this barrier was
  /// unsealed. Throws `.wrongKey` if the new root key cannot be found.
  /// - Parameter seen: what `encryptedRootKey` has returned for changes since then. The stored record may need a newer
  ///   encryption key than this barrier knows, if that was rotated after the root key.
  package func rootKeyAfterChanges(_ seen: [[UInt8]] = []) throws(BarrierError) -> SecretBytes? {
    let (known, keyring): (UnsealedState, StoredValue?)
    do throws(StoreError) {
      known = try current()
      keyring = try store.get(BarrierKey.keyring)
    } catch {
      throw .store(error)
    }
    guard let keyring, keyring.index != known.keyringIndex else { return nil }
    if (try? Keyring(sealed: keyring.bytes, root: known.rootKey)) != nil { return known.rootKey }
    let record: StoredValue?
    do throws(StoreError) { record = try store.get(BarrierKey.rootKey) } catch { throw .store(error) }
    for record in seen + [record?.bytes ?? []] {
      guard let term = EncryptedRecord.term(of: record).flatMap({ known.keyring.terms[$0] }),
        let bytes = try? EncryptedRecord.open(record, key: BarrierKey.rootKey, term: term)
      else { continue }
      let key = SecretBytes(copying: bytes)
      if (try? Keyring(sealed: keyring.bytes, root: key)) != nil { return key }
    }
    // If the keyring has changed meanwhile, the records belong to the new one. The next call finds them.
    if let next = try? store.get(BarrierKey.keyring), next.index != keyring.index { return nil }
    throw .wrongKey
  }

  /// The record of the root key, if these writes contain it.
  package static func encryptedRootKey(in writes: [WriteBatch.Write]) -> [UInt8]? {
    for write in writes { if case .put(let key, let value) = write, key == BarrierKey.rootKey { return value } }
    return nil
  }

  /// Changes a copy of the keyring, stores it, and then activates it. Retries after a conflict.
  func changeKeyring(
    alongside batch: WriteBatch = WriteBatch(), _ change: (inout UnsealedState) throws(CryptographyError) -> Void
  ) throws(StoreError) {
    for _ in 0..<4 {
      let before = try current()
      var after = before
      let sealed: [UInt8]
      do throws(CryptographyError) {
        try change(&after)
        after.keyring.note(batch.writes)
        sealed = try after.keyring.sealed(with: after.rootKey, random: random)
      } catch {
        throw .unavailable(
          error == .keyLength ? "the root key must be 32 bytes long" : "the cryptographic library failed")
      }
      var encrypted = WriteBatch(preconditions: batch.preconditions)
      encrypted.preconditions.append(.unchanged(key: BarrierKey.keyring, since: before.keyringIndex))
      encrypted.put(BarrierKey.keyring, sealed)
      encrypted.put(BarrierKey.rootKey, try Self.rootKeyRecord(after, random: random))
      if after.keyring.active.number != before.keyring.active.number {
        encrypted.delete(BarrierKey.count(ofTerm: before.keyring.active.number))
      }
      for write in batch.writes {
        if BarrierKey.encrypts(write) {
          // If a new reservation is due, the next commit stores it.
          try withOpen { open in if open.count.encrypt(1) != .encrypt { open.count.failed() } }
        }
        encrypted.writes.append(try BarrierKey.encrypt(write, term: before.keyring.active, random: random))
      }
      do throws(StoreError) {
        after.keyringIndex = try store.commit(encrypted)
      } catch {
        guard error == .conflict else { throw error }
        try reload()
        // The keyring is unchanged, so one of the caller's preconditions caused the conflict.
        if try current().keyringIndex == before.keyringIndex { throw .conflict }
        continue
      }
      return try withOpen { open in
        // A later change by another thread may already be active.
        guard open.keyringIndex < after.keyringIndex else { return }
        // Other threads may have encrypted in the meantime, so keep the current count unless the key is new.
        if after.keyring.active.number == open.keyring.active.number { after.count = open.count }
        open = after
      }
    }
    throw .conflict
  }

  private static func count(
    of term: Keyring.Term, in store: any PhysicalStore
  ) throws(StoreError) -> EncryptionCount {
    let key = BarrierKey.count(ofTerm: term.number)
    guard let stored = try store.get(key) else { return EncryptionCount() }
    guard let record = try? EncryptedRecord.open(stored.bytes, key: key, term: term),
      let count = EncryptionCount(record: record)
    else { throw .damaged("the count of encryptions in the store is damaged: restore a snapshot") }
    return count
  }
}
