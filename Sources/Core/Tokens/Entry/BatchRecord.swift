internal import EngineAPI
internal import Primitives

/// The record inside a batch token: a version, followed by tagged fields. Fields with a default value are omitted.
///
/// The record is short, because clients send it with every request, and because secret scanners recognise batch tokens
/// by a length of 138 to 300 characters.
enum BatchRecord {
  static let version: UInt8 = 1
  /// The minimum length that makes the token long enough for those scanners.
  private static let minimumBytes = 64

  fileprivate enum Tag: UInt64 {
    case end = 0
    case displayName, policies, metadata, entityID, ttl, creationTTL, explicitMaxTTL, period, creationTime, expireTime
    case grantedUses, parentKey, parentAccessor, path, boundCIDRs, role, loginRole, loginTime, namespace
    case namedIdentityPolicies
  }

  static func encode(_ entry: TokenEntry) -> [UInt8] {
    var writer = ByteWriter()
    writer.byte(version)
    writer.field(.displayName, entry.displayName)
    writer.field(.policies, entry.policies)
    if let named = entry.namedIdentityPolicies { writer.field(.namedIdentityPolicies, named) }
    if let metadata = entry.metadata {
      writer.field(.metadata, metadata.sorted { $0.key < $1.key }.flatMap { [$0.key, $0.value] })
    }
    writer.field(.entityID, entry.entityID)
    writer.field(.ttl, entry.ttl.nanoseconds)
    if entry.creationTTL != entry.ttl { writer.field(.creationTTL, entry.creationTTL.nanoseconds) }
    writer.field(.explicitMaxTTL, entry.explicitMaxTTL.nanoseconds)
    writer.field(.period, entry.period.nanoseconds)
    writer.field(.creationTime, entry.creationTime.nanoseconds)
    if let end = entry.expireTime { writer.field(.expireTime, end.nanoseconds) }
    writer.field(.grantedUses, entry.grantedUses)
    if let parent = entry.parent {
      // Always write the key, even an empty one: without it, the token would be an orphan and outlive its parent.
      writer.field(.parentKey, bytes: Hex.decode(parent.key) ?? [])
      writer.field(.parentAccessor, parent.accessor)
    }
    writer.field(.path, entry.path)
    if !entry.boundCIDRs.isEmpty { writer.field(.boundCIDRs, entry.boundCIDRs) }
    writer.field(.role, entry.role)
    writer.field(.loginRole, entry.loginRole)
    // A child finds this time at its parent, and only tokens with an entity need it.
    if entry.orphan, !entry.entityID.isEmpty, let time = entry.inheritedLoginTime {
      writer.field(.loginTime, time.nanoseconds)
    }
    if !entry.namespaceID.isRoot { writer.field(.namespace, entry.namespaceID.description) }
    let missing = max(0, minimumBytes - writer.bytes.count)
    return writer.bytes + [UInt8](repeating: UInt8(Tag.end.rawValue), count: missing)
  }

  /// Nil if the bytes are not a record of this version.
  static func decode(_ bytes: [UInt8]) -> TokenEntry? {
    var reader = ByteReader(bytes)
    guard (try? reader.byte()) == version else { return nil }
    var entry = TokenEntry(type: .batch, path: "", policies: [], creationTime: Timestamp(nanoseconds: 0))
    var creationTTL: TimeSpan?
    while let raw = reader.number() {
      // An unknown field of a later version may restrict the token. Refuse the token instead of ignoring the
      // restriction.
      guard let tag = Tag(rawValue: raw) else { return nil }
      if tag == .end { break }
      switch tag {
      case .namespace:
        guard let namespaceID = reader.text().flatMap({ NamespaceID($0) }) else { return nil }
        entry.namespaceID = namespaceID
      case .parentKey:
        guard let key = reader.block() else { return nil }
        entry.parent = TokenEntry.Parent(key: Hex.encode(key), accessor: "")
      case .displayName, .entityID, .parentAccessor, .path, .role, .loginRole:
        guard let text = reader.text() else { return nil }
        switch tag {
        case .displayName: entry.displayName = text
        case .entityID: entry.entityID = text
        case .parentAccessor: entry.parent?.accessor = text
        case .path: entry.path = text
        case .role: entry.role = text
        default: entry.loginRole = text
        }
      case .policies, .namedIdentityPolicies, .metadata, .boundCIDRs:
        guard let texts = reader.texts() else { return nil }
        switch tag {
        case .policies: entry.policies = texts
        case .namedIdentityPolicies: entry.namedIdentityPolicies = texts
        case .boundCIDRs: entry.boundCIDRs = texts
        default:
          guard texts.count % 2 == 0 else { return nil }
          let pairs = stride(from: 0, to: texts.count, by: 2).map { (texts[$0], texts[$0 + 1]) }
          entry.metadata = StringMap(pairs, uniquingKeysWith: { _, last in last })
        }
      default:
        guard let number = reader.number().flatMap({ Int64(exactly: $0) }) else { return nil }
        switch tag {
        case .ttl: entry.ttl = TimeSpan(nanoseconds: number)
        case .creationTTL: creationTTL = TimeSpan(nanoseconds: number)
        case .explicitMaxTTL: entry.explicitMaxTTL = TimeSpan(nanoseconds: number)
        case .period: entry.period = TimeSpan(nanoseconds: number)
        case .creationTime: entry.creationTime = Timestamp(nanoseconds: number)
        case .expireTime: entry.expireTime = Timestamp(nanoseconds: number)
        case .loginTime: entry.inheritedLoginTime = Timestamp(nanoseconds: number)
        default: entry.grantedUses = number
        }
      }
    }
    guard entry.creationTime.nanoseconds > 0 else { return nil }
    entry.creationTTL = creationTTL ?? entry.ttl
    return entry
  }
}

/// Numbers are varints. Strings follow their length.
extension ByteWriter {
  fileprivate mutating func field(_ tag: BatchRecord.Tag, _ text: String) {
    if !text.isEmpty { field(tag, bytes: Array(text.utf8)) }
  }

  fileprivate mutating func field(_ tag: BatchRecord.Tag, bytes: [UInt8]) {
    varint(tag.rawValue)
    block(bytes)
  }

  fileprivate mutating func field(_ tag: BatchRecord.Tag, _ number: Int64) {
    if number <= 0 { return }
    varint(tag.rawValue)
    varint(UInt64(number))
  }

  fileprivate mutating func field(_ tag: BatchRecord.Tag, _ texts: [String]) {
    varint(tag.rawValue)
    varint(UInt64(texts.count))
    for text in texts { block(text.utf8) }
  }

  private mutating func block(_ bytes: some Collection<UInt8>) {
    varint(UInt64(bytes.count))
    raw(bytes)
  }
}

/// All functions return nil if the bytes end too early.
extension ByteReader {
  fileprivate mutating func number() -> UInt64? { try? varint() }
  fileprivate mutating func block() -> ArraySlice<UInt8>? { try? take(Int(clamping: varint())) }
  fileprivate mutating func text() -> String? { block().map { String(decoding: $0, as: UTF8.self) } }

  fileprivate mutating func texts() -> [String]? {
    guard let count = number(), count <= rest.count else { return nil }
    var texts: [String] = []
    for _ in 0..<count {
      guard let text = text() else { return nil }
      texts.append(text)
    }
    return texts
  }
}
