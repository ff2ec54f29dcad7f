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
      guard let host = SystemAddress(address, count: length).host else { continue }
      // The percent sign separates the interface.
      addresses.append(String(host.prefix { $0 != "%" }))
    }
    return addresses
  }
}
