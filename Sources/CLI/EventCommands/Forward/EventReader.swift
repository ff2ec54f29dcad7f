internal import Client
internal import CommandFramework
internal import Primitives
internal import ServerLogging

/// Keeps a subscription, and passes its events and its gaps on.
final class EventReader {
  private static let backoff: Backoff = Backoff(shortest: .seconds(1), longest: .seconds(10))
  /// The server sends a sign of life every 20 seconds.
  static let longestSilence = TimeSpan.seconds(50)

  private let request: APIRequest
  private let linkAddress: String
  /// A subscription has one pattern. For several, it gets all events.
  private let types: [String]
  private let delivery: Delivery
  private let environment: CommandEnvironment
  private let log: Logger
  private var coverage = Coverage()

  init(
    request: APIRequest, linkAddress: String, types: [String], delivery: Delivery, environment: CommandEnvironment,
    log: Logger
  ) {
    self.request = request
    self.linkAddress = linkAddress
    self.types = types
    self.delivery = delivery
    self.environment = environment
    self.log = log
  }

  /// Ends only if the first subscription is refused or a file cannot be read, because then the settings are wrong.
  func run(_ token: RenewedToken) throws(CommandFailure) {
    var failures = 1
    while true {
      let failure: String
      let configuration = try token.configuration()
      do throws(APIError) { failure = try read(try configuration.get()) } catch {
        let isRefused = error.isFromServer && [400, 403, 404].contains(error.status)
        if isRefused, coverage.completeUntil == nil { throw .remote("Error subscribing to events: \(error)") }
        if isRefused { token.wasRefused() }
        failure = error.summary
      }
      log.warn("no subscription; will retry", [("error", failure)])
      failures = coverage.isSubscribed ? 1 : failures + 1
      if let gap = coverage.failed(failure, now: environment.clock.now()) { delivery.add(gap) }
      environment.sleep(Self.backoff.pause(afterFailures: failures))
    }
  }

  /// - Returns: why the stream has ended.
  private func read(_ configuration: ClientConfiguration) throws(APIError) -> String {
    var client = environment.client(configuration)
    client.configuration.longestSilence = Self.longestSilence
    var lines = EventLines()
    var isStream = false
    _ = try client.raw(request) { [self] piece in
      // A stream begins with an empty line. The page of a proxy does not.
      isStream = isStream || piece.first == UInt8(ascii: "\n")
      guard isStream else { return piece.isEmpty }
      let notices = lines.add(piece).map { Notice(line: $0, linkAddress: linkAddress) }
      let lastEvent = notices.compactMap { $0.flatMap { Timestamp(rfc3339: $0.time) } }.last
      // A part of an event, or the reason for the end, does not show that all events have arrived.
      let isProgress = lastEvent != nil || piece.count == 1 || !coverage.isSubscribed
      if isProgress, let gap = coverage.heard(lastEvent: lastEvent, now: environment.clock.now()) {
        log.info("subscribed")
        delivery.add(gap)
      }
      for notice in notices { pass(notice) }
      return lines.failure == nil
    }
    return lines.failure ?? (isStream ? "the connection was closed" : "the response is not a stream of events")
  }

  private func pass(_ notice: Notice?) {
    guard let notice else {
      let now = environment.clock.now()
      return delivery.add(Gap(from: now, until: now, reasons: ["an event could not be read"], lost: 1))
    }
    if types.contains(where: { Glob.matches($0, notice.type) }) { delivery.add(notice) }
  }
}
