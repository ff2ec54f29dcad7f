internal import EngineAPI
internal import JSONText
internal import Primitives

/// The stored form of a token entry: a JSON object with short names. Members with a default value are omitted.
enum TokenRecord {
  static func encode(_ entry: TokenEntry) -> [UInt8] {
    var w = JSONWriter(reserving: 512)
    w.beginObject()
    func text(_ name: StaticString, _ value: String) {
      if value.isEmpty { return }
      w.name(name)
      w.string(value)
    }
    func number(_ name: StaticString, _ value: Int64) {
      if value == 0 { return }
      w.name(name)
      w.int(value)
    }
    text("a", entry.accessor)
    text("dn", entry.displayName)
    w.name("po")
    w.strings(entry.policies)
    if let named = entry.namedIdentityPolicies {
      w.name("ip")
      w.strings(named)
    }
    if entry.metadata != nil {
      w.name("m")
      entry.writeMetadata(to: &w)
    }
    text("e", entry.entityID)
    if entry.keepsEntity { number("ke", 1) }
    if entry.isEntityVerified { number("ep", 1) }
    text("re", entry.removedEntityID)
    if let creator = entry.recordedCreatorID {
      w.name("cr")
      w.string(creator)
    }
    if let login = entry.recordedLogin {
      w.name("ol")
      w.strings(login.texts)
    }
    if let time = entry.inheritedLoginTime { number("li", time.nanoseconds) }
    if entry.type == .batch { number("b", 1) }
    number("t", entry.ttl.nanoseconds)
    number("ct", entry.creationTTL.nanoseconds)
    number("xm", entry.explicitMaxTTL.nanoseconds)
    number("pd", entry.period.nanoseconds)
    // The name of the creation time is the record's version. A node that would ignore a restriction refuses the record.
    let version: StaticString =
      entry.namedIdentityPolicies != nil ? "c3" : entry.namespaceID.isRoot && entry.purpose == nil ? "c" : "c2"
    number(version, entry.creationTime.nanoseconds)
    if !entry.namespaceID.isRoot { text("ns", entry.namespaceID.description) }
    text("pu", entry.purpose?.rawValue ?? "")
    if let time = entry.leaseTime { number("lt", time.nanoseconds) }
    if let time = entry.lastRenewal { number("lr", time.nanoseconds) }
    if let time = entry.expireTime { number("x", time.nanoseconds) }
    number("n", entry.numberOfUses)
    number("gn", entry.grantedUses)
    if let parent = entry.parent {
      text("pk", parent.key)
      text("pa", parent.accessor)
    }
    text("p", entry.path)
    if entry.renewable { number("r", 1) }
    if !entry.boundCIDRs.isEmpty {
      w.name("bc")
      w.strings(entry.boundCIDRs)
    }
    text("ro", entry.role)
    text("lo", entry.loginRole)
    text("cu", entry.cubbyholeID)
    if !entry.cubbyholeMounts.isEmpty {
      w.name("cm")
      w.strings(entry.cubbyholeMounts)
    }
    number("mm", entry.methodMaxTTL.nanoseconds)
    if !entry.methodData.isEmpty {
      w.name("md")
      w.value(.object(entry.methodData))
    }
    if entry.hasLeases { number("hl", 1) }
    w.endObject()
    return w.bytes
  }

  /// Nil if the bytes are not a valid record.
  static func decode(_ bytes: [UInt8], key: String) -> TokenEntry? {
    guard let object = (try? JSONText(trusted: bytes).parsed())?.objectValue else { return nil }
    var entry = TokenEntry(type: .service, path: "", policies: [], creationTime: Timestamp(nanoseconds: 0))
    entry.key = key
    var created: Timestamp?
    var parentKey: String?
    var parentAccessor = ""
    // A record has only a few of the possible members, and reports decode every record.
    for member in object.members {
      let value = member.value
      switch ShortName(member.name) {
      case "a": entry.accessor = value.text
      case "dn": entry.displayName = value.text
      case "po": entry.policies = value.list
      case "ip": entry.namedIdentityPolicies = value.list
      case "m":
        entry.metadata = value.objectValue.map { metadata in
          StringMap(metadata.members.map { ($0.name, $0.value.text) }, uniquingKeysWith: { _, last in last })
        }
      case "e": entry.entityID = value.text
      case "ke": entry.keepsEntity = value.integer == 1
      case "ep": entry.isEntityVerified = value.integer == 1
      case "re": entry.removedEntityID = value.text
      case "cr": entry.recordedCreatorID = value.stringValue
      case "ol": entry.recordedLogin = OriginalLogin(texts: value.list)
      case "li": entry.inheritedLoginTime = value.time
      case "b": entry.type = value.integer == 1 ? .batch : .service
      case "t": entry.ttl = value.span
      case "ct": entry.creationTTL = value.span
      case "xm": entry.explicitMaxTTL = value.span
      case "pd": entry.period = value.span
      case "c", "c2", "c3": created = value.time
      case "ns":
        guard let namespaceID = NamespaceID(value.text) else { return nil }
        entry.namespaceID = namespaceID
      case "pu":
        guard let purpose = TokenEntry.Purpose(rawValue: value.text) else { return nil }
        entry.purpose = purpose
      case "lt": entry.leaseTime = value.time
      case "lr": entry.lastRenewal = value.time
      case "x": entry.expireTime = value.time
      case "n": entry.numberOfUses = value.integer
      case "gn": entry.grantedUses = value.integer
      case "pk": parentKey = value.text
      case "pa": parentAccessor = value.text
      case "p": entry.path = value.text
      case "r": entry.renewable = value.integer == 1
      case "bc": entry.boundCIDRs = value.list
      case "ro": entry.role = value.text
      case "lo": entry.loginRole = value.text
      case "cu": entry.cubbyholeID = value.text
      case "cm": entry.cubbyholeMounts = value.list
      case "mm": entry.methodMaxTTL = value.span
      case "md": entry.methodData = value.objectValue ?? [:]
      case "hl": entry.hasLeases = value.integer == 1
      default: break
      }
    }
    guard let created else { return nil }
    entry.creationTime = created
    entry.parent = parentKey.map { TokenEntry.Parent(key: $0, accessor: parentAccessor) }
    return entry
  }
}

/// A name of one or two bytes as a number, because a `switch` compares strings one by one. Longer names are all equal.
private struct ShortName: Equatable, ExpressibleByStringLiteral {
  private let bits: Int

  init(_ name: String) { bits = name.utf8.count > 2 ? -1 : name.utf8.reduce(1) { $0 << 8 | Int($1) } }

  @inline(__always)
  init(stringLiteral name: StaticString) {
    precondition(name.utf8CodeUnitCount == 1 || name.utf8CodeUnitCount == 2, "A short name has one or two bytes.")
    let first = 1 << 8 | Int(name.utf8Start[0])
    bits = name.utf8CodeUnitCount == 1 ? first : first << 8 | Int(name.utf8Start[1])
  }
}

extension JSONValue {
  fileprivate var text: String { stringValue ?? "" }
  fileprivate var integer: Int64 { int64Value ?? 0 }
  fileprivate var span: TimeSpan { TimeSpan(nanoseconds: integer) }
  fileprivate var time: Timestamp? { int64Value.map { Timestamp(nanoseconds: $0) } }
  fileprivate var list: [String] { (arrayValue ?? []).compactMap(\.stringValue) }
}
