internal import Consensus
internal import Primitives
internal import StorageAPI

/// The write-ahead log: numbered segment files. New frames are appended to the last file, and old files are deleted.
///
/// Entries that `truncate` or an append at an existing index removes stay in the file. Later frames replace them. Only
/// one thread may use the log at a time: the leader of a commit.
final class SegmentLog {
  struct Settings {
    var folder: String
    var segmentBytes = 16 << 20
    var observeSync: RaftStoreSettings.SyncObserver?
    /// Has a reserve for the time when the disk is full.
    var volume: DataVolume?
  }

  private struct Segment {
    let number: UInt64
    let path: String
    let file: any StoredFile
    let salt: UInt64
    let version: UInt32
    var end: Int
    var capacity: Int
  }

  private struct Frame {
    let segment: UInt64
    let offset: Int
    let size: Int
    let firstIndex: UInt64
    /// The number of entries that no later frame replaces.
    var count: UInt64
    var lastTerm: UInt64
  }

  private enum Health {
    case good
    /// The last write failed, but its frame may still be at the end of the last segment. It must be erased before the
    /// next write.
    case notErased(bytes: Int)
    case failed(String)
  }

  let settings: Settings
  private let files: any FileSystem
  private let random: RandomSource
  private var segments: [Segment] = []
  private var frames: [Frame] = []
  private var health = Health.good
  private var prepared: PreparedSegment?
  /// The version of new segments.
  private var version: UInt32 = 1
  /// Whether the last segment's name is durable.
  private var isNameDurable = true

  /// The last entry. `.start` before the first one.
  private(set) var last = LogPosition.start
  /// Bytes that were removed when the log was opened, because a crash had interrupted the last write.
  private(set) var tornBytes = 0
  private(set) var syncCount: UInt64 = 0

  var firstIndex: UInt64? { frames.first?.firstIndex }
  var segmentCount: Int { segments.count }
  /// Why the log takes no more writes.
  var failure: String? { if case .failed(let text) = health { text } else { nil } }

  /// Whether the log has entries of a single node, and then entries of its cluster.
  var hasBecomeCluster: Bool {
    guard let first = segments.first, let segment = segments.first(where: { $0.number == frames.last?.segment }) else {
      return false
    }
    return first.version < segment.version && frames.first?.segment == first.number
  }

  /// Opens the log and makes its content durable. It must continue `state`, that of the state database.
  init(_ settings: Settings, files: any FileSystem, random: RandomSource, state: StateExtent) throws(StoreError) {
    self.settings = settings
    self.random = random
    do throws(StorageFileError) {
      try files.makeFolder(settings.folder)
      self.files = try files.holding(settings.folder)
    } catch { throw error.storeError }
    let numbers = try segmentNumbers()
    guard !numbers.isEmpty else {
      try Self.check(settings.folder, endingAt: nil, completes: state)
      try create(after: state.position)
      return
    }
    for (index, number) in numbers.enumerated() {
      try scan(number, isLast: index == numbers.count - 1, state: state)
    }
    try makeDurable()
    let stored = state.position.index
    if let first = frames.first?.firstIndex, first > stored + 1 {
      throw .damaged(
        "the data folder is damaged: the log in \(settings.folder) begins with entry \(first), but the state database"
          + " ends with entry \(stored).")
    }
    try Self.check(settings.folder, endingAt: last.index, completes: state)
    if last.index < stored {
      throw .damaged(
        "the log in \(settings.folder) is damaged: it ends with entry \(last.index), but the state database contains"
          + " entry \(stored), so the log has lost its end. The state database itself is intact.")
    }
  }

  /// Refuses a log that lacks entries of an interrupted step, because reads would see parts of commits.
  /// - Parameter last: nil if the log has no files.
  static func check(_ folder: String, endingAt last: UInt64?, completes state: StateExtent) throws(StoreError) {
    guard let partial = state.partialIndex, partial > last ?? 0 else { return }
    let end = last.map { "ends with entry \($0)" } ?? "is missing"
    throw .damaged(
      "the data folder is damaged: the log in \(folder) \(end), and the state database has only parts of the entries"
        + " after \(state.position.index), up to \(partial).")
  }

  // MARK: Writing

  /// Appends consecutive entries and returns when they are durable. The first index is at most one after the end. After
  /// the error `outcomeUnknown`, the log may contain them. After all other errors, it contains none of them.
  /// - Parameter growing: if false, the error is also `full` if the last segment has no space.
  func append(_ entries: [LogEntry], growing: Bool = true) throws(StoreError) {
    guard let first = entries.first else { return }
    let size = LogFrame.size(of: entries)
    let fits = segments.last.map { $0.end + size <= $0.capacity } == true
    let growing =
      growing && (fits || settings.volume?.leavesSpaceForState(after: max(size, settings.segmentBytes)) != false)
    while true {
      do throws(StoreError) { return try write(entries, from: first.index, growing: growing) } catch {
        guard error == .full, growing, settings.volume?.releaseReserve() == true else { throw error }
      }
    }
  }

  /// Removes the entries from `index` on, durably.
  func truncate(from index: UInt64) throws(StoreError) {
    guard index <= last.index else { return }
    try write([], from: index)
  }

  private func write(_ entries: [LogEntry], from firstIndex: UInt64, growing: Bool = true) throws(StoreError) {
    guard firstIndex > 0, firstIndex <= last.index + 1 || frames.isEmpty else {
      throw .unavailable("entry \(firstIndex) does not follow the end of the log")
    }
    try recover()
    let size = LogFrame.size(of: entries)
    if let segment = segments.last, segment.end + size > segment.capacity {
      guard growing else { throw .full }
      try roll(for: size, isOptional: true)
    }
    do throws(StorageFileError) { try syncName() } catch { throw failPermanently(error) }
    guard let segment = segments.last else { throw .unavailable("the log has no segment") }
    let frame = LogFrame.encode(entries, from: firstIndex, salt: segment.salt)
    do throws(StorageFileError) {
      try segment.file.write(frame, at: segment.end)
      try sync(segment.file)
    } catch {
      try rollBack(frame.count, because: error)
    }
    segments[segments.count - 1].end += frame.count
    record(entries, from: firstIndex, segment: segment.number, offset: segment.end, size: frame.count)
  }

  /// Erases a frame that could not be written completely, and throws the matching error.
  private func rollBack(_ bytes: Int, because error: StorageFileError) throws(StoreError) -> Never {
    guard error.isFull else {
      _ = failPermanently(error)
      throw .outcomeUnknown("\(error.text); the server refuses all writes until it is restarted")
    }
    health = .notErased(bytes: bytes)
    // Where files are copied on write, erasing needs space, too.
    _ = settings.volume?.releaseReserve()
    do throws(StoreError) {
      try recover()
    } catch {
      throw .outcomeUnknown("the disk is full, and the end of the log could not be restored")
    }
    throw .full
  }

  private func recover() throws(StoreError) {
    switch health {
    case .good: return
    case .failed(let text): throw .unavailable(text)
    case .notErased(let bytes):
      guard let segment = segments.last else { return }
      do throws(StorageFileError) {
        try segment.file.write([UInt8](repeating: 0, count: bytes), at: segment.end)
        try sync(segment.file)
        health = .good
      } catch { throw failPermanently(error) }
    }
  }

  private func sync(_ file: any StoredFile) throws(StorageFileError) {
    syncCount += 1
    let start = WallClock.monotonicNanoseconds()
    defer { settings.observeSync?(start) }
    try file.sync()
  }

  private func record(_ entries: [LogEntry], from firstIndex: UInt64, segment: UInt64, offset: Int, size: Int) {
    while let frame = frames.last, frame.firstIndex >= firstIndex { frames.removeLast() }
    if let frame = frames.last, frame.firstIndex + frame.count > firstIndex {
      frames[frames.count - 1].count = firstIndex - frame.firstIndex
      frames[frames.count - 1].lastTerm = 0
    }
    let previousTerm = entries.isEmpty ? lastTerm(before: firstIndex) : 0
    frames.append(
      Frame(
        segment: segment, offset: offset, size: size, firstIndex: firstIndex, count: UInt64(entries.count),
        lastTerm: entries.last?.term ?? previousTerm))
    last = LogPosition(index: firstIndex + UInt64(entries.count) - 1, term: entries.last?.term ?? previousTerm)
  }

  private func lastTerm(before index: UInt64) -> UInt64 {
    guard index > 1, let entry = try? read(from: index - 1, atMost: 1).first else { return 0 }
    return entry.term
  }

  // MARK: Segments

  /// A complete segment file that can be added to the log.
  struct PreparedSegment {
    fileprivate let header: SegmentHeader
    fileprivate let file: any StoredFile
    fileprivate let path: String
    fileprivate let capacity: Int
  }

  /// Returns a closure that creates the next segment. Run it on another thread and pass the result to `install`. Nil if
  /// no segment is needed yet. It is made early, because the store asks only once a second, and a busy log fills most
  /// of a segment in that time.
  func preparation() -> (@Sendable () throws(StorageFileError) -> PreparedSegment)? {
    guard prepared == nil, settings.volume?.isFull != true, let segment = segments.last,
      segment.end > segment.capacity / 8
    else { return nil }
    let header = SegmentHeader(number: segment.number + 1, salt: salt(), version: version)
    let path = settings.folder + "/next.tmp"
    let files = files
    let capacity = settings.segmentBytes
    return { () throws(StorageFileError) -> PreparedSegment in
      try Self.prepare(header, path: path, capacity: capacity, files: files, syncsEachBlock: true)
    }
  }

  func install(_ segment: PreparedSegment) {
    if segment.header.number == (segments.last?.number ?? 0) + 1 { prepared = segment }
  }

  /// Writes zeros instead of only reserving the space. Later writes then change no metadata, so a sync needs only one
  /// disk write.
  /// - Parameter syncsEachBlock: takes longer, but the syncs of commits never queue behind a whole segment.
  private static func prepare(
    _ header: SegmentHeader, frame: [UInt8] = [], path: String, capacity: Int, files: any FileSystem,
    syncsEachBlock: Bool = false
  ) throws(StorageFileError) -> PreparedSegment {
    let file = try files.open(path, creating: true)
    do throws(StorageFileError) {
      var block = header.encoded + frame
      var at = 0
      while at < capacity {
        block += [UInt8](repeating: 0, count: min(1 << 20, capacity - at) - block.count)
        try file.write(block, at: at)
        at += block.count
        block = []
        if syncsEachBlock, at < capacity { try file.sync() }
      }
      try file.sync()
    } catch {
      try? files.remove(path)
      throw error
    }
    return PreparedSegment(header: header, file: file, path: path, capacity: capacity)
  }

  private func salt() -> UInt64 { random.bytes(8).reduce(0) { $0 << 8 | UInt64($1) } }

  /// - Parameter isOptional: without a free file descriptor, the last segment may grow instead.
  private func roll(for size: Int, isOptional: Bool = false) throws(StoreError) {
    let number = (segments.last?.number ?? 0) + 1
    do throws(StorageFileError) {
      var next = prepared
      prepared = nil
      if let ready = next,
        ready.capacity < SegmentHeader.size + size || ready.header.number != number
          || ready.header.version != version
      {
        next = nil
      }
      let capacity = max(settings.segmentBytes, SegmentHeader.size + size)
      // A different path than in `preparation`, which may run at the same time.
      let segment: PreparedSegment
      if let next {
        segment = next
      } else {
        let header = SegmentHeader(number: number, salt: salt(), version: version)
        segment = try Self.prepare(header, path: settings.folder + "/roll.tmp", capacity: capacity, files: files)
      }
      let path = self.path(number)
      try files.rename(segment.path, to: path)
      segments.append(
        Segment(
          number: number, path: path, file: segment.file, salt: segment.header.salt, version: version,
          end: SegmentHeader.size,
          capacity: segment.capacity))
      isNameDurable = false
      try syncName()
    } catch {
      if error.lacksDescriptor, isOptional { return }
      throw failPermanently(error)
    }
  }

  private func syncName() throws(StorageFileError) {
    if isNameDurable { return }
    try files.syncFolder(settings.folder)
    isNameDurable = true
  }

  /// All errors except for a lack of space or descriptors stop further writes. After a failed sync, the kernel may
  /// treat pages as written that never reached the disk, so later writes would not be reliable.
  private func failPermanently(_ error: StorageFileError) -> StoreError {
    if error.isFull || error.lacksDescriptor { return error.storeError }
    let text = "\(error.text); the server refuses all writes until it is restarted"
    health = .failed(text)
    return .unavailable(text)
  }

  /// Begins a segment that releases without clusters refuse. Later segments are like it.
  func markAsCluster() throws(StoreError) {
    guard version < SegmentHeader.clusterVersion else { return }
    version = SegmentHeader.clusterVersion
    try roll(for: 0)
  }

  /// The first entry that the log keeps for followers, when the state database contains all entries up to `index`.
  /// - Parameters:
  ///   - count: the maximum number of entries up to `index` that stay.
  ///   - stateBytes: the size of the state, on which their maximum size depends. 0 without followers.
  func firstKept(upTo index: UInt64, count: UInt64, stateBytes: Int) -> UInt64 {
    let first = index > count ? index - count + 1 : 1
    guard var left = settings.volume?.trailingBytes(stateBytes: stateBytes) else { return first }
    for frame in frames.reversed() where frame.firstIndex <= index {
      guard frame.firstIndex + frame.count > first else { break }
      left -= frame.size
      // The frame that exceeds the limit stays, because a follower often lacks just the last one.
      if left < 0 { return max(first, frame.firstIndex) }
    }
    return first
  }

  /// Deletes the segments that only contain entries before `index`.
  /// - Returns: their files. The slow part, freeing pages and blocks, happens when the caller releases them.
  @discardableResult
  func remove(before index: UInt64) throws(StoreError) -> [any StoredFile] {
    var removed: [any StoredFile] = []
    do throws(StorageFileError) {
      while segments.count > 1, let segment = segments.first,
        let next = frames.first(where: { $0.segment != segment.number }), next.firstIndex <= index
      {
        try files.remove(segment.path)
        // One at a time, because a missing segment between two others would look like damage.
        try files.syncFolder(settings.folder)
        frames.removeAll { $0.segment == segment.number }
        removed.append(segments.removeFirst().file)
      }
    } catch { throw error.storeError }
    return removed
  }

  /// Deletes all entries. From then on, the log opens only with a state database that contains them.
  func removeAll() throws(StoreError) {
    try recover()
    try roll(for: 0)
    try write([], from: last.index + 1)
    try remove(before: last.index + 1)
  }

  private func path(_ number: UInt64) -> String {
    let digits = String(number)
    return settings.folder + "/" + String(repeating: "0", count: max(0, 12 - digits.utf8.count)) + digits + ".log"
  }

  // MARK: Reading

  /// The entries from `index` on, at most `limit`. At least one if `index` exists.
  func read(from index: UInt64, atMost limit: Int, bytes byteLimit: Int = .max) throws(StoreError) -> [LogEntry] {
    var entries: [LogEntry] = []
    var size = 0
    var low = 0
    var high = frames.count
    while low < high {
      let middle = (low + high) / 2
      if frames[middle].firstIndex + frames[middle].count <= index { low = middle + 1 } else { high = middle }
    }
    for frame in frames[low...] where frame.count > 0 {
      guard entries.count < limit, size < byteLimit else { break }
      size += frame.size
      guard let segment = segments.first(where: { $0.number == frame.segment }) else { break }
      let bytes: [UInt8]
      do throws(StorageFileError) { bytes = try segment.file.read(at: frame.offset, count: frame.size) } catch {
        throw error.storeError
      }
      let result = bytes.withUnsafeBytes { bytes in
        LogFrame.frame(at: 0, in: bytes, salt: segment.salt)?.entries()?.prefix(Int(frame.count))
      }
      guard let result else { throw .damaged("the log segment \(segment.path) is damaged at byte \(frame.offset).") }
      entries += result.filter { $0.index >= index }.prefix(limit - entries.count)
    }
    return entries
  }

  // MARK: Opening

  private func segmentNumbers() throws(StoreError) -> [UInt64] {
    var numbers: [UInt64] = []
    do throws(StorageFileError) {
      for name in try files.names(in: settings.folder) {
        if name.hasSuffix(".tmp") {
          try files.remove(settings.folder + "/" + name)
        } else if name.hasSuffix(".log"), let number = UInt64(name.dropLast(4)), path(number).hasSuffix("/" + name) {
          numbers.append(number)
        }
      }
    } catch { throw error.storeError }
    numbers.sort()
    for (number, next) in zip(numbers, numbers.dropFirst()) where next != number + 1 {
      throw .damaged("the log segment \(path(number + 1)) is missing.")
    }
    return numbers
  }

  /// Creates a new log. If the state is not empty, the log starts with an empty frame that contains its first index.
  /// Both appear at once, because a log without this frame would look as if it had lost its end.
  private func create(after state: LogPosition) throws(StoreError) {
    let header = SegmentHeader(number: 1, salt: salt(), version: version)
    let frame = state.index > 0 ? LogFrame.encode([], from: state.index + 1, salt: header.salt) : []
    do throws(StorageFileError) {
      prepared = try Self.prepare(
        header, frame: frame, path: settings.folder + "/next.tmp", capacity: settings.segmentBytes, files: files)
    } catch { throw error.storeError }
    try roll(for: frame.count)
    if state.index > 0 {
      segments[0].end += frame.count
      record([], from: state.index + 1, segment: header.number, offset: SegmentHeader.size, size: frame.count)
    }
    last = state
  }

  private func scan(_ number: UInt64, isLast: Bool, state: StateExtent) throws(StoreError) {
    let path = path(number)
    let file: any StoredFile
    let bytes: [UInt8]
    do throws(StorageFileError) {
      file = try files.open(path, creating: false)
      bytes = try file.read(at: 0, count: try file.size())
    } catch { throw error.storeError }
    guard let header = bytes.withUnsafeBytes(SegmentHeader.init(_:)), header.number == number else {
      throw .damaged("the header of the log segment \(path) is damaged.")
    }
    version = max(version, header.version)
    var offset = SegmentHeader.size
    segments.append(
      Segment(
        number: number, path: path, file: file, salt: header.salt, version: header.version, end: offset,
        capacity: max(bytes.count, settings.segmentBytes)))
    var end: LogFrame.Content?
    while end == nil {
      let (result, entries): (LogFrame.Content, [LogEntry]?) = bytes.withUnsafeBytes { bytes in
        let content = LogFrame.content(at: offset, in: bytes, salt: header.salt)
        guard case .frame(let frame) = content else { return (content, nil) }
        return (content, frame.entries())
      }
      guard case .frame(let frame) = result else {
        end = result
        break
      }
      guard let entries, frame.firstIndex <= last.index + 1 || frames.isEmpty else {
        throw damage(path, offset, "frame that does not follow entry \(last.index)", state)
      }
      record(entries, from: frame.firstIndex, segment: number, offset: offset, size: frame.size)
      offset += frame.size
      segments[segments.count - 1].end = offset
    }
    if case .broken = end {
      guard isLast, !hasFrame(after: offset, in: bytes, salt: header.salt) else {
        throw damage(path, offset, "broken frame before valid ones", state)
      }
      try eraseTornFrame(file, bytes: bytes, at: offset)
    }
  }

  private func hasFrame(after offset: Int, in bytes: [UInt8], salt: UInt64) -> Bool {
    bytes.withUnsafeBytes { bytes in
      var at = offset + 8
      while at < bytes.count {
        if LogFrame.frame(at: at, in: bytes, salt: salt) != nil { return true }
        at += 8
      }
      return false
    }
  }

  /// Erases the rest of an interrupted write.
  private func eraseTornFrame(_ file: any StoredFile, bytes: [UInt8], at offset: Int) throws(StoreError) {
    let end = (bytes.lastIndex { $0 != 0 } ?? offset) + 1
    tornBytes = max(0, end - offset)
    do throws(StorageFileError) {
      try file.write([UInt8](repeating: 0, count: tornBytes), at: offset)
      try sync(file)
    } catch { throw error.storeError }
  }

  /// Makes the content durable before it is read. The last segment's name and the last frame may only be in the
  /// kernel's memory, if the process ended before the sync, or if the sync failed. So this writes the frame again. All
  /// earlier frames were synced before it was written.
  private func makeDurable() throws(StoreError) {
    do throws(StorageFileError) {
      try files.syncFolder(settings.folder)
      guard let frame = frames.last, let segment = segments.last(where: { $0.number == frame.segment }) else { return }
      try segment.file.write(try segment.file.read(at: frame.offset, count: frame.size), at: frame.offset)
      try sync(segment.file)
    } catch { throw error.storeError }
  }

  private func damage(_ path: String, _ offset: Int, _ what: String, _ state: StateExtent) -> StoreError {
    let stored =
      state.partialIndex.map { "needs the log up to entry \($0)" }
      ?? "contains all entries up to \(state.position.index)"
    return .damaged(
      "the log segment \(path) is damaged at byte \(offset): \(what), in or after entry \(last.index + 1);"
        + " the state database \(stored).")
  }
}
