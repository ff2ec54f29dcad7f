package import HTTPClientAPI
package import Primitives

/// Compares this server's clock with the one of another system, whose response says the time.
package enum ClockCheck {
  static let name: String = "clock"
  private static let maximumDifference = TimeSpan.seconds(60)

  package static func finding(_ response: OutboundResponse, now: Timestamp) -> Finding {
    let expected = "differs by less than \(maximumDifference.seconds) s"
    guard let date = response[header: "Date"].flatMap({ Timestamp(httpDate: $0) }) else {
      return Finding(name, .skipped, expected: expected, found: "the response has no date")
    }
    // A cache repeats the original date, and says how old the response is (RFC 9111, section 5.1).
    let age = TimeSpan.seconds(Int64(response[header: "Age"].flatMap { UInt32($0) } ?? 0))
    // Some caches send the current date with the age.
    let difference = min(distance(now, date), distance(now, date + age))
    return Finding(name, difference < maximumDifference, expected: expected, found: "\(difference.seconds) s")
  }

  private static func distance(_ one: Timestamp, _ other: Timestamp) -> TimeSpan { max(one - other, other - one) }
}
