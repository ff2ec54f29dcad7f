package import HTTPClientAPI
package import Primitives

/// Compares this server's clock with the one of another system, whose response says the time.
package enum ClockCheck {
  private static let maximumDifference = TimeSpan.seconds(60)

  package static func finding(_ response: OutboundResponse, now: Timestamp) -> Finding {
    let expected = "differs by less than \(maximumDifference.seconds) s"
    guard let time = response[header: "Date"].flatMap({ Timestamp(httpDate: $0) }) else {
      return Finding("clock", .skipped, expected: expected, found: "the response has no date")
    }
    let difference = max(now - time, time - now)
    return Finding("clock", difference < maximumDifference, expected: expected, found: "\(difference.seconds) s")
  }
}
