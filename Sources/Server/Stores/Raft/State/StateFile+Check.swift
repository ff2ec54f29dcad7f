internal import Primitives
internal import StorageAPI

extension StateFile {
  /// What a complete check has found.
  struct Contents {
    var checksum = StateChecksum()
    var header: StateHeader?
    var freePages = PageSet()
  }

  /// Reads all pages and values. Nil if `shouldContinue` has ended it.
  /// - Parameter expected: the checksum for a state that an older version wrote last.
  func check(expecting expected: StateChecksum? = nil) throws(StoreError) -> Contents? {
    do throws(StoreError) {
      var contents = try sum()
      contents.freePages = try freePages()
      guard let stored = contents.header?.checksum ?? expected, stored != contents.checksum else { return contents }
      let record = try damagedRecord(contents.checksum, insteadOf: stored)
      throw damage(
        record.map { "the key \(SlicedKeys.name(of: $0)) or its value has changed" } ?? "its checksum is wrong")
    } catch {
      if error == Self.interrupted { return nil }
      throw error
    }
  }

  /// Whether a check may be left for later: the file is complete, and has a checksum already.
  func mayBeCheckedLater() throws(StoreError) -> Bool {
    var hasChecksum = false
    try forEachRecord(onlyLast: true) { key, value throws(StoreError) in
      hasChecksum = key.elementsEqual(StateHeader.key) && StateHeader(value)?.checksum != nil
    }
    return hasChecksum && !isShort
  }

  func sum() throws(StoreError) -> Contents {
    var contents = Contents()
    try forEachRecord { key, value throws(StoreError) in
      if key.elementsEqual(StateHeader.key) {
        contents.header = StateHeader(value)
      } else {
        contents.checksum.add(StateChecksum(key: key, value: value))
      }
    }
    guard contents.header != nil || records.count == 0 else { throw damage("its position in the log is lost") }
    return contents
  }

  /// Nil if more than one record has changed.
  func damagedRecord(_ found: StateChecksum, insteadOf stored: StateChecksum) throws(StoreError) -> [UInt8]? {
    var difference = found
    difference.subtract(stored)
    var suspects: [[UInt8]] = []
    try forEachRecord { key, value throws(StoreError) in
      if suspects.count < 2, StateChecksum(key: key, value: value).explains(difference) { suspects.append(Array(key)) }
    }
    return suspects.count == 1 ? suspects.first : nil
  }

  /// Makes `check` return nil after this time.
  func limit(to time: TimeSpan) {
    let end = Deadline(after: time)
    shouldContinue = { _ in !end.hasPassed }
  }
}
