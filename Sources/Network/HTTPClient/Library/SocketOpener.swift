internal import CCurl
internal import Glibc
internal import Primitives
internal import SocketStream

/// Gives a transfer sockets only for permitted addresses. libcurl asks after its lookup, for each address in turn.
final class SocketOpener {
  private let access: OutboundAccess
  private var hasRefused: Bool = false
  private var hasPermitted: Bool = false

  init(_ access: OutboundAccess) { self.access = access }

  var hasRefusedAll: Bool { hasRefused && !hasPermitted }

  /// The caller keeps this object as long as the handle.
  func attach(to easy: UnsafeMutableRawPointer) -> CURLcode {
    coffer_curl_set_socket_opener(
      easy,
      { context, _, target in
        guard let context, let target else { return CURL_SOCKET_BAD }
        return Unmanaged<SocketOpener>.fromOpaque(context).takeUnretainedValue().open(target)
      }, Unmanaged.passUnretained(self).toOpaque())
  }

  private func open(_ target: UnsafePointer<curl_sockaddr>) -> curl_socket_t {
    let address = SystemAddress(coffer_curl_socket_address(target), count: Int(target.pointee.addrlen))
    guard address.isPermitted(by: access) else {
      hasRefused = true
      return CURL_SOCKET_BAD
    }
    hasPermitted = true
    return socket(address.family, target.pointee.socktype | Int32(SOCK_CLOEXEC.rawValue), target.pointee.protocol)
  }
}
