internal import Client
internal import CommandFramework
internal import HTTPClientAPI
internal import Primitives
internal import ServerLogging

/// The token of a subscription. A thread renews it, because the stream ends with the token.
struct RenewedToken {
  private static let retryPause = TimeSpan.seconds(10)

  private let login: RoleLogin
  private let current = ConditionLocked<ClientConfiguration?>(nil)

  init(_ environment: CommandEnvironment, login: RoleLogin, log: Logger) throws(CommandFailure) {
    self.login = login
    let current = current
    let http = environment.http
    let random = environment.random
    guard let thread = BackgroundThread({ Self.renew(current, http, random, log) }) else {
      throw .local("No thread is available")
    }
    thread.detach()
  }

  /// - Throws: if a file with a token cannot be read.
  func configuration() throws(CommandFailure) -> Result<ClientConfiguration, APIError> {
    if let known = current.withLock({ $0 }) { return .success(known) }
    return try login.freshClient().map { client in
      var configuration = client.configuration
      configuration.retries.limit = 0
      configuration.wrapTTL = ""
      current.update { $0 = configuration }
      return configuration
    }
  }

  func wasRefused() { current.update { $0 = nil } }

  private static func renew(
    _ current: ConditionLocked<ClientConfiguration?>, _ http: any HTTPClient, _ random: RandomSource, _ log: Logger
  ) {
    while let configuration = current.wait(until: { $0 }) {
      // Nil if only another token needs a renewal.
      var pause: TimeSpan?
      do {
        let client = APIClient(configuration, http: http, random: random, sleep: { _ in })
        let seconds = try client.put("auth/token/renew-self", nil)?.auth?.leaseDuration ?? 0
        if seconds > 0 { pause = .milliseconds(min(seconds, 86_400) * 500) }
      } catch {
        log.info("the token was not renewed", [("error", error.summary)])
        if ![400, 403].contains(error.status) { pause = retryPause }
      }
      _ = current.wait(atMost: pause) { $0?.token == configuration.token ? nil : true }
    }
  }
}
