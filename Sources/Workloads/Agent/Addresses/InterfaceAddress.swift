internal import Glibc
internal import GoTemplate
internal import Primitives

/// An address of one of the machine's network interfaces.
struct InterfaceAddress: TemplateObject {
  let name: String
  /// 4 bytes or 16.
  let bytes: [UInt8]
  let maskBits: Int
  /// Such as `up` and `loopback`.
  let flags: [String]
  /// Whether the interface has the default route.
  var isDefault = false

  var typeName: String { "sockaddr.IfAddr" }
  var fields: [TemplateField] { [TemplateField("Name", .string(name))] }
  var text: ByteString? { ByteString(withMask) }

  var address: String { IPAddress.text(bytes) }
  var withMask: String { maskBits == bytes.count * 8 ? address : "\(address)/\(maskBits)" }
  var isVersion4: Bool { bytes.count == 4 }
  var isPrivate: Bool { isInside(Self.specialRanges) }
  /// Whether routers pass on packets for it.
  var isForwardable: Bool { !isInside(Self.localRanges) }

  /// - Parameter ranges: separated by white space.
  func isInside(_ ranges: String) -> Bool {
    guard let own = AddressBlock(withMask) else { return false }
    return ranges.split(whereSeparator: \.isWhitespace).contains { AddressBlock(String($0))?.contains(own) ?? false }
  }

  func attribute(_ attribute: String) throws(TemplateError) -> String {
    let mask = bytes.indices.map { (index: Int) -> UInt8 in
      let bits = maskBits - index * 8
      return bits <= 0 ? 0 : ~(UInt8.max >> bits)
    }
    switch attribute.lowercased() {
    case "address", "host": return address
    case "name": return name
    case "flags": return flags.joined(separator: "|")
    case "string": return withMask
    case "type": return isVersion4 ? "IPv4" : "IPv6"
    case "mask_bits": return "\(maskBits)"
    case "netmask": return IPAddress.text(mask)
    case "network": return IPAddress.text(zip(bytes, mask).map { $0 & $1 })
    case "broadcast" where isVersion4: return IPAddress.text(zip(bytes, mask).map { $0 | ~$1 })
    case "hex": return Hex.encode(bytes)
    case "octets": return bytes.map { "\($0)" }.joined(separator: " ")
    default: throw TemplateError("unsupported attribute \"\(attribute)\"")
    }
  }

  // MARK: Ranges

  /// By the number of the RFC that reserves them.
  static let reservedRanges: StringMap<String> = [
    "1918": "10.0.0.0/8 172.16.0.0/12 192.168.0.0/16", "3849": "2001:db8::/32", "3927": "169.254.0.0/16",
    "4193": "fc00::/7", "5737": documentationRanges, "6598": "100.64.0.0/10", "6890": specialRanges,
  ]
  private static let documentationRanges = "192.0.2.0/24 198.51.100.0/24 203.0.113.0/24"
  private static let localRanges = """
    0.0.0.0/8 127.0.0.0/8 169.254.0.0/16 192.0.0.0/24 240.0.0.0/4 \(documentationRanges)
    ::/127 2001:db8::/32 2001:10::/28 fe80::/10
    """
  /// All of 2001::/16 counts, as in Vault's agent.
  private static let specialRanges = """
    \(localRanges) 10.0.0.0/8 100.64.0.0/10 172.16.0.0/12 192.88.99.0/24 192.168.0.0/16 198.18.0.0/15
    64:ff9b::/96 100::/64 2001::/16 2002::/16 fc00::/7
    """

  // MARK: The machine's addresses

  private static let flagNames: [(bit: UInt32, name: String)] = [
    (0x1, "up"), (0x2, "broadcast"), (0x8, "loopback"), (0x10, "point-to-point"), (0x1000, "multicast"),
    (0x40, "running"),
  ]

  /// In the order of the interfaces.
  static func all() throws(TemplateError) -> [InterfaceAddress] {
    var first: UnsafeMutablePointer<ifaddrs>?
    guard getifaddrs(&first) == 0 else { throw TemplateError("the interfaces cannot be listed: error \(errno)") }
    defer { freeifaddrs(first) }
    let route = defaultInterface()
    var found: [InterfaceAddress] = []
    var next = first
    while let entry = next?.pointee {
      next = entry.ifa_next
      guard let bytes = Self.bytes(of: entry.ifa_addr), let mask = Self.bytes(of: entry.ifa_netmask) else { continue }
      // What follows a colon is the label of a further address.
      let name = String(String(cString: entry.ifa_name).prefix { $0 != ":" })
      found.append(
        InterfaceAddress(
          name: name, bytes: bytes, maskBits: mask.reduce(0) { $0 + $1.nonzeroBitCount },
          flags: flagNames.filter { entry.ifa_flags & $0.bit != 0 }.map(\.name), isDefault: name == route))
    }
    let numbers = found.map { if_nametoindex($0.name) }
    let order: [Int] = found.indices.sorted { numbers[$0] < numbers[$1] }
    return order.map { found[$0] }
  }

  private static func bytes(of address: UnsafeMutablePointer<sockaddr>?) -> [UInt8]? {
    guard let address else { return nil }
    let raw = UnsafeRawPointer(address)
    switch Int32(address.pointee.sa_family) {
    case AF_INET: return withUnsafeBytes(of: raw.loadUnaligned(as: sockaddr_in.self).sin_addr) { Array($0) }
    case AF_INET6: return withUnsafeBytes(of: raw.loadUnaligned(as: sockaddr_in6.self).sin6_addr) { Array($0) }
    default: return nil
    }
  }

  /// The table's columns are the interface, the destination, five others and the mask.
  private static func defaultInterface() -> String? {
    let table = String(decoding: (try? AgentFile.read("/proc/net/route")) ?? [], as: UTF8.self)
    for line in table.split(whereSeparator: \.isNewline) {
      let columns: [Substring] = line.split(whereSeparator: \.isWhitespace)
      guard columns.count > 7, columns[1] == "00000000" else { continue }
      if columns[7] == "00000000" { return String(columns[0]) }
    }
    return nil
  }
}
