internal import Glibc
internal import Kernel
internal import Primitives

/// Reports the state of the server to systemd (sd_notify(3)). Does nothing if systemd did not start the server.
struct SystemdNotifier: LifecycleWatcher {
  func ready() { send("READY=1") }
  /// systemd uses the time to match the following `READY=1` to this reload.
  func reloading() {
    send("RELOADING=1\nMONOTONIC_USEC=\(WallClock.monotonicNanoseconds() / 1000)")
  }
  func stopping() { send("STOPPING=1") }
  func unsealed() { send("STATUS=Unsealed") }
  func sealed() { send("STATUS=Sealed") }

  private func send(_ message: String) {
    guard let variable = getenv("NOTIFY_SOCKET") else { return }
    var path = Array(String(cString: variable).utf8)
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    guard !path.isEmpty, path.count < MemoryLayout.size(ofValue: address.sun_path) else { return }
    // An abstract socket's name begins with a zero byte.
    if path[0] == UInt8(ascii: "@") { path[0] = 0 }
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path) }
    let socket = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
    guard socket >= 0 else { return }
    defer { close(socket) }
    let length = socklen_t(MemoryLayout<sa_family_t>.size + path.count)
    let bytes = Array(message.utf8)
    _ = withUnsafePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { sendto(socket, bytes, bytes.count, 0, $0, length) }
    }
  }
}
