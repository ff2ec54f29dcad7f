internal import Primitives
internal import SecretMemory

/// A login in which the provider returns the user to this server, and the client asks for the result.
///
/// Anybody can begin such a login and send the link to somebody else. So the user confirms it: the page that follows
/// the provider's asks for a code that only the terminal of the client shows. The form has a secret of its own, because
/// the client that began the login knows the code, too, and could otherwise confirm it without the user.
struct DirectConfirmation: Sendable {
  static let lifetime = TimeSpan.minutes(5)
  static let maxAttempts = 5

  enum Progress: Sendable {
    case begun
    /// The user is back, and this server exchanges the provider's code.
    case identifying
    /// The provider has identified the user.
    case identified(Claims, formSecret: String)
    case confirmed(Claims)
    /// The reason goes to the client.
    case failed(String)
  }

  enum Verdict: Equatable {
    case confirmed
    case wrong(attemptsLeft: Int)
    /// The form does not belong to this login, or the login is not at this point.
    case foreign
  }

  /// What the terminal shows.
  let userCode: String
  /// The address of the client that began the login.
  let requester: String
  private(set) var progress = Progress.begun
  private var attempts = 0

  init(userCode: String, requester: String) {
    self.userCode = userCode
    self.requester = requester
  }

  /// False if the user was here before.
  mutating func beginIdentification() -> Bool {
    guard case .begun = progress else { return false }
    progress = .identifying
    return true
  }

  mutating func identify(_ claims: Claims, formSecret: String) {
    guard case .identifying = progress else { return }
    progress = .identified(claims, formSecret: formSecret)
  }

  mutating func fail(_ reason: String) { progress = .failed(reason) }

  mutating func confirm(userCode typed: String, formSecret: String) -> Verdict {
    guard case .identified(let claims, let secret) = progress, constantTimeEqual(secret, formSecret) else {
      return .foreign
    }
    if constantTimeEqual(Self.normalized(typed), Self.normalized(userCode)) {
      progress = .confirmed(claims)
      return .confirmed
    }
    attempts += 1
    if attempts >= Self.maxAttempts { progress = .failed("the code was wrong \(attempts) times") }
    return .wrong(attemptsLeft: Self.maxAttempts - attempts)
  }

  /// Consonants only: they are hard to mistake for each other, and make no words (RFC 8628, section 6.1).
  private static let letters = Array("BCDFGHJKLMNPQRSTVWXZ".utf8)

  static func makeUserCode(_ random: RandomSource) -> String {
    var code = ""
    for place in 0..<8 {
      if place == 4 { code += "-" }
      code.unicodeScalars.append(Unicode.Scalar(letters[Int(random.below(UInt64(letters.count)))]))
    }
    return code
  }

  private static func normalized(_ code: String) -> String {
    String(decoding: code.uppercased().utf8.filter { letters.contains($0) }, as: UTF8.self)
  }
}
