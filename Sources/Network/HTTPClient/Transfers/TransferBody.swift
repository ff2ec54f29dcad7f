internal import HTTPClientAPI
internal import Primitives

/// The rest of a response whose head `CurlHTTPClient.open` has returned.
final class TransferBody: IncomingBody {
  private let transfer: Transfer
  private let loop: TransferLoop

  init(_ transfer: Transfer, on loop: TransferLoop) {
    self.transfer = transfer
    self.loop = loop
  }

  deinit { if !transfer.hasEnded { loop.post(.abandon(transfer)) } }

  func start(wake: @escaping @Sendable () -> Void) { transfer.observe(wake) }

  func next() -> IncomingBodyStep {
    switch transfer.poll() {
    case nil: return .pending
    case .piece(let bytes, let mustResume):
      if mustResume { loop.post(.resume(transfer)) }
      return .bytes(bytes)
    case .end(.success): return .end(nil)
    case .end(.failure(let error)): return .end(error)
    }
  }
}
