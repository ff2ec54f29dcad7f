internal import Glibc
package import Primitives

/// Asks the system for the addresses of hosts. This blocks the thread, for as long as the system's settings allow.
package enum NameLookup {
  /// - Parameters:
  ///   - host: a name, or an address without brackets. Nil for the addresses that listen on all interfaces.
  ///   - port: a number, or the name of a service.
  /// - Throws: `timeout` if the name servers have failed for now, and otherwise `unreachable`.
  package static func addresses(
    of host: String?, port: String? = nil, kind: SocketKind = .stream, family: Int32 = AF_UNSPEC
  ) throws(SocketError) -> [SystemAddress] {
    var hints = addrinfo()
    hints.ai_flags = host == nil ? AI_PASSIVE : 0
    hints.ai_family = family
    hints.ai_socktype = kind.type
    var list: UnsafeMutablePointer<addrinfo>?
    let code = getaddrinfo(host, port, &hints, &list)
    guard code == 0, let list else {
      throw SocketError(code == EAI_AGAIN ? .timeout : .unreachable, String(cString: gai_strerror(code)))
    }
    defer { freeaddrinfo(list) }
    return sequence(first: list, next: { $0.pointee.ai_next }).map {
      SystemAddress($0.pointee.ai_addr, count: Int($0.pointee.ai_addrlen))
    }
  }

  /// The addresses to connect to; at least one. The caller must not look the name up again.
  /// - Throws: always `unreachable`. To callers, a timeout means that their own limit has passed.
  package static func targets(
    _ host: String, port: UInt16, access: OutboundAccess
  ) throws(SocketError) -> [SystemAddress] {
    let found: [SystemAddress]
    do throws(SocketError) { found = try addresses(of: host, port: String(port)) } catch {
      throw SocketError(.unreachable, error.description)
    }
    let permitted = found.filter { $0.isPermitted(by: access) }
    if permitted.isEmpty { throw SocketError(.unreachable, OutboundAccess.addressRefusal) }
    return permitted
  }

  /// The addresses in text form. Empty if the lookup fails.
  package static func numericHosts(of host: String) -> [String] { (try? addresses(of: host))?.compactMap(\.host) ?? [] }
}
