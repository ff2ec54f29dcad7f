package import AuditAPI
internal import Primitives

/// Opens a connection when it is first needed, reuses it, and reconnects after the receiver has disconnected.
package final class PersistentConnection: Sendable {
  private struct State {
    var connection: DeviceConnection?
    var isClosed = false
  }

  private let open: @Sendable () throws(AuditDeviceError) -> DeviceConnection
  private let state = Locked(State())

  package init(open: @escaping @Sendable () throws(AuditDeviceError) -> DeviceConnection) { self.open = open }

  /// Sends everything through one connection. If the existing one fails, sends everything again through a new one, so
  /// the receiver may get a part twice. Entries of earlier calls may be lost, because the system may not have delivered
  /// them yet.
  package func send(_ body: (DeviceConnection) throws(AuditDeviceError) -> Void) throws(AuditDeviceError) {
    if let existing = state.withLock({ $0.connection }), existing.isUp {
      do throws(AuditDeviceError) { return try body(existing) } catch { drop() }
    }
    let new = try open()
    try body(new)
    state.withLock { $0.connection = $0.isClosed ? nil : new }
  }

  /// The next entry uses a new connection.
  package func drop() { state.withLock { $0.connection = nil } }

  package func close() {
    state.withLock { state in
      state.connection = nil
      state.isClosed = true
    }
  }

  package var isClosed: Bool { state.withLock { $0.isClosed } }
}

extension [UInt8] {
  /// The entries of a write, each with its line feed.
  package var entries: [ArraySlice<UInt8>] {
    var out: [ArraySlice<UInt8>] = []
    var rest = self[...]
    while let end = rest.firstIndex(of: UInt8(ascii: "\n")) {
      out.append(rest[...end])
      rest = rest[(end + 1)...]
    }
    if !rest.isEmpty { out.append(rest) }
    return out
  }
}
