internal import CommandFramework
internal import Primitives

/// The flags that choose a snapshot of a folder by a point in time.
enum SnapshotTime {
  private static let help: String =
    "take the last snapshot until this time: an age such as 2h, or a time such as 2027-01-15T09:30:00Z."

  static let flag: Flag<String> = Flag("at", "In a folder, " + help)
  static let serverFlag: Flag<String> = Flag("restore-at", aliases: ["at"], "With -restore and a folder: " + help)

  /// Nil if the flag is not set. An empty value is an error, because the newest snapshot may have the very mistake.
  static func of(_ flag: Flag<String>, _ call: Invocation) throws(CommandFailure) -> Timestamp? {
    guard call.isSet(flag) else { return nil }
    let text = call[flag].trimmingWhitespace()
    let now = call.environment.clock.now()
    // A bare number could be seconds, a year or a Unix time.
    let age = Int64(text) == nil && !text.isEmpty ? TimeSpan(api: text) : nil
    guard let time = Timestamp(rfc3339: text) ?? age.map({ now - $0 }) else {
      throw .local("-\(flag.name) must be an age such as 2h, or a time with its zone, such as 2027-01-15T09:30:00Z")
    }
    if time.isAhead(of: now) || age ?? .zero < .zero {
      throw .local("-\(flag.name) is in the future: it is \(Timestamp(seconds: now.seconds).rfc3339) now")
    }
    return time
  }
}
