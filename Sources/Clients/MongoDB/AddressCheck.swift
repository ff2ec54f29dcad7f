internal import CMongoDB
internal import Primitives
internal import SocketStream

/// Decides for a client of libmongoc whether it may connect to an address. It must live as long as that client.
final class AddressCheck {
  private let access: OutboundAccess

  init(_ access: OutboundAccess) { self.access = access }

  /// Creates the client. Nil after an error.
  func open(_ settings: coffer_mongodb_settings, _ error: inout coffer_mongodb_error) -> OpaquePointer? {
    var settings = settings
    guard access.isTenant else { return coffer_mongodb_open(&settings, &error) }
    settings.context = Unmanaged.passUnretained(self).toOpaque()
    settings.permits = { context, address, count in
      guard let context, let address else { return false }
      let check = Unmanaged<AddressCheck>.fromOpaque(context).takeUnretainedValue()
      return SystemAddress(address, count: count).isPermitted(by: check.access)
    }
    return OutboundAccess.addressRefusal.withCString { text in
      settings.address_refusal = text
      return coffer_mongodb_open(&settings, &error)
    }
  }
}
