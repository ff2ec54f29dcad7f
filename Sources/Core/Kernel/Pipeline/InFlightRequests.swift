package import Primitives
internal import Tokens

/// The requests in progress, so that operators can see what a server is doing.
package final class InFlightRequests: Sendable {
  private struct Part {
    var requests: [InboundRequest?] = []
    /// The indexes of unused elements of `requests`.
    var free: [Int] = []
  }

  /// The position of a request.
  struct Slot {
    fileprivate let stripe: Int
    fileprivate let index: Int
  }

  private let parts = Striped { Part() }

  func begin(_ request: InboundRequest) -> Slot {
    let stripe = parts.currentIndex
    let index = parts.with(stripe) { part in
      if let index = part.free.popLast() {
        part.requests[index] = request
        return index
      }
      part.requests.append(request)
      return part.requests.count - 1
    }
    return Slot(stripe: stripe, index: index)
  }

  func end(_ slot: Slot) {
    parts.with(slot.stripe) { part in
      part.requests[slot.index] = nil
      part.free.append(slot.index)
    }
  }

  /// Oldest first.
  package var all: [InboundRequest] {
    var all: [InboundRequest] = []
    parts.forEach { all += $0.requests.compactMap { $0 } }
    return all.sorted { $0.received < $1.received }
  }
}

extension ActiveState {
  /// The client ID of the request's token, as in the audit log; empty if it has no valid token. It is calculated only
  /// for this list, so that requests do not have to pay for it.
  package func clientID(of request: InboundRequest, now: Timestamp) throws -> String {
    try tokens.identify(request.token, now: now, remoteAddress: request.remoteAddress)?.clientID ?? ""
  }
}
