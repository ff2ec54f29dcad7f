internal import AuditAPI
internal import Primitives

/// The hashes of the last entries that were read. It must cover at least the entries since the server last saved the
/// chain's end, which it does every 1,024 writes. Each write has some entries.
struct RecentHashes {
  private static let capacity = 1 << 17
  private static let hashBytes = 32

  private var id = ""
  private var first: Int64 = 0
  /// The hashes in order, beginning with entry `first`.
  private var bytes: [UInt8] = []

  private var end: Int64 { first &+ Int64(bytes.count / Self.hashBytes) }

  mutating func add(_ head: AuditChainHead) {
    guard let hash = Self.read(head) else { return }
    if head.id != id || head.sequence != end {
      id = head.id
      first = head.sequence
      bytes.removeAll(keepingCapacity: true)
    }
    if bytes.count == 2 * Self.capacity * Self.hashBytes {
      bytes.removeFirst(Self.capacity * Self.hashBytes)
      first &+= Int64(Self.capacity)
    }
    bytes += hash
  }

  func contains(_ head: AuditChainHead) -> Bool {
    guard head.id == id, head.sequence >= first, head.sequence < end, let hash = Self.read(head) else { return false }
    let offset = Int(head.sequence &- first) * Self.hashBytes
    return bytes[offset..<offset + Self.hashBytes].elementsEqual(hash)
  }

  private static func read(_ head: AuditChainHead) -> [UInt8]? {
    guard let hash = Hex.decode(head.hash), hash.count == hashBytes else { return nil }
    return hash
  }
}
