internal import Consensus
internal import Glibc
internal import Primitives
internal import StorageAPI

/// Reads the pages of `data.mdb` without LMDB. LMDB trusts its file and maps it into memory, so a missing, unreadable
/// or malformed page would end the process. Here it is an error.
///
/// It reads the newest transaction. While the file is being written, the caller must hold a read transaction, which
/// keeps LMDB from reusing the pages.
final class StateFile {
  typealias Bytes = UnsafeRawBufferPointer
  typealias Visitor = (_ key: Bytes, _ value: Bytes) throws(StoreError) -> Void

  struct Tree {
    let depth: Int
    let count: UInt64
    let root: UInt64

    fileprivate init(_ meta: Bytes, at offset: Int) {
      depth = Int(meta.field(UInt16.self, at: offset + 6) ?? 0)
      count = meta.field(UInt64.self, at: offset + 32) ?? 0
      root = meta.field(UInt64.self, at: offset + 40) ?? 0
    }
  }

  /// The error of a walk that `shouldContinue` has ended.
  static let interrupted = StoreError.unavailable("the check of the state database was interrupted")

  let path: String
  let pageSize: Int
  let transaction: UInt64
  let records: Tree
  private let freeList: Tree
  private let lastPage: UInt64
  private let descriptor: Int32
  private let filePages: UInt64
  /// The pages that the current walk has seen.
  private var used = PageSet()
  private var previousKey: [UInt8] = []
  /// Gets the number of bytes that are read next.
  var shouldContinue: (Int) -> Bool = { _ in true }
  /// If set, a walk reports damaged pages and keys out of order here, and goes on.
  var skipDamage: ((StoreError) -> Void)?

  /// Pages at the end may be missing in an intact file, but only free ones.
  var isShort: Bool { filePages <= lastPage }

  /// The pages after the last one, which a failed transaction has written.
  var surplus: Range<Int> { Int(min(filePages, lastPage + 1))..<Int(filePages) }

  private static let headerSize = 16
  private static let metaSize = 152
  private static let branch: UInt16 = 1
  private static let leaf: UInt16 = 2
  private static let overflow: UInt16 = 4

  /// Nil if the file is empty, or if it has the format of another LMDB than 0.9.
  static func read(_ descriptor: Int32, path: String) throws(StoreError) -> StateFile? {
    if size(of: descriptor) == 0 { return nil }
    func meta(at offset: Int) throws(StoreError) -> [UInt8] {
      var bytes = try read(descriptor, path, at: offset, count: metaSize)
      // A writer may be changing it.
      for _ in 0..<10 {
        let again = try read(descriptor, path, at: offset, count: metaSize)
        if again == bytes { break }
        bytes = again
      }
      guard bytes[16..<20].elementsEqual([0xDE, 0xC0, 0xEF, 0xBE]) else { throw damage(path, "its header is invalid") }
      return bytes
    }
    func number<N: FixedWidthInteger>(_ bytes: [UInt8], _ type: N.Type, _ offset: Int) -> N {
      bytes.withUnsafeBytes { $0.field(type, at: offset) ?? 0 }
    }
    let first = try meta(at: 0)
    guard number(first, UInt32.self, 20) == 1 else { return nil }
    let pageSize = Int(number(first, UInt32.self, 40))
    guard (512...65536).contains(pageSize) else { throw damage(path, "its header is invalid") }
    let second = try meta(at: pageSize)
    let newest = number(first, UInt64.self, 144) < number(second, UInt64.self, 144) ? second : first
    // The flags of the records would change their order.
    guard number(second, UInt32.self, 40) == pageSize, number(newest, UInt16.self, 92) == 0,
      number(newest, UInt64.self, 136) < 1 << 36
    else { throw damage(path, "its header is invalid") }
    return newest.withUnsafeBytes { StateFile(descriptor, path, pageSize: pageSize, meta: $0) }
  }

  /// Calls `body` with the file in this folder. Nil if `read` returns nil, or if there is no file.
  static func reading<R>(in folder: String, _ body: (StateFile) throws(StoreError) -> R) throws(StoreError) -> R? {
    let path = folder + "/data.mdb"
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    if descriptor < 0, errno == ENOENT { return nil }
    guard descriptor >= 0 else { throw StorageFileError(operation: "opening \(path)", code: errno).storeError }
    defer { close(descriptor) }
    guard let file = try read(descriptor, path: path) else { return nil }
    return try body(file)
  }

  private init(_ descriptor: Int32, _ path: String, pageSize: Int, meta: Bytes) {
    self.descriptor = descriptor
    self.path = path
    self.pageSize = pageSize
    freeList = Tree(meta, at: 40)
    records = Tree(meta, at: 88)
    lastPage = meta.field(UInt64.self, at: 136) ?? 0
    transaction = meta.field(UInt64.self, at: 144) ?? 0
    filePages = UInt64(Self.size(of: descriptor) / pageSize)
  }

  // MARK: Walking

  /// Visits the records in order, and checks the pages, the order and the count.
  func forEachRecord(onlyLast: Bool = false, _ visit: Visitor) throws(StoreError) {
    used = PageSet()
    previousKey = []
    var count: UInt64 = 0
    try walk(records.root, depth: records.depth, isOrdered: true, onlyLast: onlyLast) { key, value throws(StoreError) in
      count += 1
      try visit(key, value)
    }
    if !onlyLast, count != records.count { try fail("it has \(count) records instead of \(records.count)") }
  }

  /// The pages that LMDB may overwrite. After `forEachRecord`, this also checks that none of them is in use.
  func freePages() throws(StoreError) -> PageSet {
    var free = PageSet()
    try walk(freeList.root, depth: freeList.depth, isOrdered: false, onlyLast: false) { _, list throws(StoreError) in
      guard let count = list.field(UInt64.self, at: 0), count < list.count / 8 else {
        throw damage("its list of free pages is invalid")
      }
      for place in 0..<Int(count) {
        guard let page = list.field(UInt64.self, at: 8 + 8 * place), page >= 2, page <= lastPage,
          page >= filePages || (used.insert(page) && free.insert(page))
        else { throw damage("its list of free pages is invalid") }
      }
    }
    return free
  }

  private func walk(_ number: UInt64, depth: Int, isOrdered: Bool, onlyLast: Bool, _ visit: Visitor) throws(StoreError)
  {
    if depth == 0, number == .max { return }
    try skipping { () throws(StoreError) in
      guard (1...32).contains(depth) else { throw damage("its header is invalid") }
      let kind = depth == 1 ? Self.leaf : Self.branch
      try withPages(number, kind: kind, byteCount: pageSize) { page throws(StoreError) in
        let lower = Int(page.field(UInt16.self, at: 12) ?? 0)
        let upper = Int(page.field(UInt16.self, at: 14) ?? 0)
        guard lower >= Self.headerSize, lower % 2 == 0, lower <= upper, upper <= pageSize else { throw invalid(number) }
        let count = (lower - Self.headerSize) / 2
        for place in (onlyLast ? max(0, count - 1) : 0)..<count {
          // A node: the size of the value or the number of the child (4 or 6 bytes), the size of the key (2), the key.
          let at = Int(page.field(UInt16.self, at: Self.headerSize + 2 * place) ?? 0)
          guard at >= upper, let head = page.field(UInt64.self, at: at),
            let key = page.bytes(at: at + 8, count: Int(head >> 48))
          else { throw invalid(number) }
          // The first key of a branch has no meaning.
          if isOrdered, depth == 1 || place > 0 { try checkOrder(key, isRecord: depth == 1) }
          if depth > 1 {
            try walk(head & 0xFFFF_FFFF_FFFF, depth: depth - 1, isOrdered: isOrdered, onlyLast: onlyLast, visit)
          } else {
            try skipping { () throws(StoreError) in
              try withValue(head, in: page, at: at + 8 + key.count, number) { value throws(StoreError) in
                try visit(key, value)
              }
            }
          }
        }
      }
    }
  }

  private func withValue(
    _ head: UInt64, in page: Bytes, at offset: Int, _ number: UInt64, _ body: (Bytes) throws(StoreError) -> Void
  ) throws(StoreError) {
    let size = Int(head & 0xFFFF_FFFF)
    let flags = head >> 32 & 0xFFFF
    if flags == 0, let value = page.bytes(at: offset, count: size) { return try body(value) }
    // A large value has pages of its own.
    guard flags == 1, let first = page.field(UInt64.self, at: offset) else { throw invalid(number) }
    try withPages(first, kind: Self.overflow, byteCount: Self.headerSize + size) { pages throws(StoreError) in
      let count = UInt64(pages.field(UInt32.self, at: 12) ?? 0)
      guard count * UInt64(pageSize) >= pages.count, first + count <= min(filePages, lastPage + 1),
        (1..<count).allSatisfy({ used.insert(first + $0) })
      else { throw invalid(first) }
      try body(Bytes(rebasing: pages[Self.headerSize...]))
    }
  }

  private func withPages(
    _ number: UInt64, kind: UInt16, byteCount: Int, _ body: (Bytes) throws(StoreError) -> Void
  ) throws(StoreError) {
    guard number >= 2, number <= lastPage else { throw invalid(number) }
    guard number + UInt64((byteCount - 1) / pageSize) < filePages else { throw damage("its end is missing") }
    guard used.insert(number) else { throw invalid(number) }
    guard shouldContinue(byteCount) else { throw Self.interrupted }
    let bytes = try Self.read(descriptor, path, at: Int(number) * pageSize, count: byteCount)
    let result = bytes.withUnsafeBytes { page in
      Result<Void, StoreError> { () throws(StoreError) in
        guard page.field(UInt64.self, at: 0) == number, page.field(UInt16.self, at: 10) == kind else {
          throw invalid(number)
        }
        try body(page)
      }
    }
    try result.get()
  }

  /// A key of a branch is after all records before it, and not after the next one.
  private func checkOrder(_ key: Bytes, isRecord: Bool) throws(StoreError) {
    if previousKey.withUnsafeBytes({ SlicedKeys.isBefore(key, $0) }) {
      let previous = previousKey.last == 0 ? previousKey.dropLast() : previousKey[...]
      try fail("the keys \(SlicedKeys.name(of: previous)) and \(SlicedKeys.name(of: key)) are out of order")
    }
    // The smallest key that may follow.
    previousKey.removeAll(keepingCapacity: true)
    previousKey += key
    if isRecord { previousKey.append(0) }
  }

  // MARK: Errors

  private func skipping(_ body: () throws(StoreError) -> Void) throws(StoreError) {
    do throws(StoreError) { try body() } catch {
      guard case .damaged = error, let skipDamage else { throw error }
      skipDamage(error)
    }
  }

  private func fail(_ what: String) throws(StoreError) {
    try skipping { () throws(StoreError) in throw damage(what) }
  }

  func damage(_ what: String) -> StoreError { Self.damage(path, what) }
  private func invalid(_ page: UInt64) -> StoreError { damage("page \(page) is invalid") }

  private static func damage(_ path: String, _ what: String) -> StoreError {
    .damaged("the state database \(path) is damaged: \(what).")
  }

  private static func size(of descriptor: Int32) -> Int {
    var status = stat()
    return fstat(descriptor, &status) == 0 ? Int(status.st_size) : 0
  }

  private static func read(_ descriptor: Int32, _ path: String, at offset: Int, count: Int) throws(StoreError)
    -> [UInt8]
  {
    let bytes: [UInt8]
    do throws(StorageFileError) { bytes = try LocalFileSystem.read(descriptor, path, at: offset, count: count) } catch {
      throw error.code == EIO ? damage(path, "the disk cannot read byte \(offset)") : error.storeError
    }
    guard bytes.count == count else { throw damage(path, "its end is missing") }
    return bytes
  }
}

/// Numbers of pages, with one bit for each.
struct PageSet {
  private var words: [UInt64] = []

  /// False if the set already contains the page.
  mutating func insert(_ page: UInt64) -> Bool {
    let word = Int(page / 64)
    let bit = UInt64(1) << (page % 64)
    if word >= words.count { words += repeatElement(0, count: word + 1 - words.count) }
    defer { words[word] |= bit }
    return words[word] & bit == 0
  }

  /// The runs of pages that are in both sets.
  func runs(alsoIn other: PageSet) -> [Range<Int>] {
    var runs: [Range<Int>] = []
    for (place, (one, two)) in zip(words, other.words).enumerated() {
      var bits = one & two
      while bits != 0 {
        let page = place * 64 + bits.trailingZeroBitCount
        bits &= bits - 1
        let start = runs.last?.upperBound == page ? runs.removeLast().lowerBound : page
        runs.append(start..<page + 1)
      }
    }
    return runs
  }
}
