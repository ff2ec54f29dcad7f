internal import Glibc
internal import Kernel
internal import Primitives
internal import SocketStream

/// Reports the state of the server to systemd (sd_notify(3)). Does nothing if systemd did not start the server.
struct SystemdNotifier: LifecycleWatcher {
  func ready() { send("READY=1") }
  /// systemd uses the time to match the following `READY=1` to this reload.
  func reloading() {
    send("RELOADING=1\nMONOTONIC_USEC=\(WallClock.monotonicNanoseconds() / 1000)")
  }
  func stillStarting(_ step: String) { send("EXTEND_TIMEOUT_USEC=90000000\nSTATUS=" + step.replacing("\n", with: " ")) }
  func stopping() { send("STOPPING=1") }
  func unsealed() { send("STATUS=Unsealed") }
  func sealed() { send("STATUS=Sealed") }

  private func send(_ message: String) {
    guard let variable = getenv("NOTIFY_SOCKET") else { return }
    let name = String(cString: variable)
    // An abstract socket's name begins with a zero byte.
    let path = name.hasPrefix("@") ? "\0" + name.dropFirst() : name
    guard let address = SystemAddress(unixPath: path) else { return }
    // By default, systemd waits no longer for a service either.
    let end = Deadline(after: .seconds(90))
    try? SocketStream(.datagram, to: address, until: end).write(Array(message.utf8), until: end)
  }
}
