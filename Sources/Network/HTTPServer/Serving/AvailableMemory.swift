internal import CSystem
internal import Primitives

/// Checks the available memory before large operations, because a failed allocation ends the process.
enum AvailableMemory {
  private static let threadReserve = 64 << 20
  private static let requestReserve = 128 << 20
  private static let smallBytes = 64 << 10
  /// Reading, encrypting, logging and storing a body each need another copy of it.
  private static let copies = 8

  static var allowsThread: Bool { coffer_has_memory(threadReserve) == 1 }

  static func allows(bodyBytes: Int) -> Bool {
    bodyBytes <= smallBytes || coffer_has_memory(requestReserve &+ copies &* bodyBytes) == 1
  }
}

extension Reactor {
  /// Calls the handler. Refuses a large request if there may be no memory for it.
  func respond(to request: HTTPRequest) -> HTTPResponse {
    guard AvailableMemory.allows(bodyBytes: request.body.count) else {
      return handler.failure(.overloaded, listener: request.listener)
    }
    return withExtendedLifetime(request.bodyReservation) { handler.handle(request) }
  }
}
