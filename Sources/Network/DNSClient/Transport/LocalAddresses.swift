internal import Glibc
internal import Primitives

/// The addresses of all network interfaces of this machine.
package enum LocalAddresses {
  package static func all() -> [String] {
    var found: UnsafeMutablePointer<ifaddrs>?
    guard getifaddrs(&found) == 0 else { return [] }
    defer { freeifaddrs(found) }
    var addresses: [String] = []
    var next = found
    while let entry = next?.pointee {
      next = entry.ifa_next
      guard let address = entry.ifa_addr else { continue }
      let length: Int
      switch Int32(address.pointee.sa_family) {
      case AF_INET: length = MemoryLayout<sockaddr_in>.size
      case AF_INET6: length = MemoryLayout<sockaddr_in6>.size
      default: continue
      }
      var text = [CChar](repeating: 0, count: Int(NI_MAXHOST))
      guard getnameinfo(address, socklen_t(length), &text, socklen_t(text.count), nil, 0, NI_NUMERICHOST) == 0 else {
        continue
      }
      // The percent sign separates the interface.
      let end: Set<CChar> = [0, CChar(UInt8(ascii: "%"))]
      addresses.append(String(decoding: text.prefix { !end.contains($0) }.map { UInt8(bitPattern: $0) }, as: UTF8.self))
    }
    return addresses
  }
}
