internal import HTTPClientAPI
internal import Primitives

/// The server that a transfer goes to. If one connection to it hangs, the others are likely to hang, too.
struct Origin: Hashable {
  private let host: ByteKey
  private let port: UInt16
  private let unixSocket: ByteKey?

  init(of transfer: Transfer) {
    host = ByteKey(transfer.url.host.lowercased())
    port = transfer.url.port
    unixSocket = transfer.request.unixSocket.map { ByteKey($0) }
  }
}
