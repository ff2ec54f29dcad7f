internal import Client
internal import Primitives
internal import WorkloadAccess

/// What happens outside of the agent's loop.
enum AgentEvent: Sendable {
  case loggedIn(AgentToken)
  case loginFailed(String)
  /// No login is possible, and the configuration says to end then.
  case gaveUp(String)
  case sinksWritten(isComplete: Bool)
  case fetched(SecretQuery, Result<FetchedSecret, SecretError>, login: Int)
  case changes(WatchLoop.Event)
  /// The destination of a template has a certificate that is still good.
  case foundCertificate(SecretQuery, FetchedSecret)
  case renewed(SecretQuery, CredentialCheck.Renewal)
  /// Whether the credential has ended.
  case checked(SecretQuery, Result<Bool, APIError>)
  case rendered(Int, TemplateRenderer.Result, hasChanged: Bool)
  /// With the indices of the templates whose command has failed.
  case commandsFinished(failed: [Int])
  case programExited(Int32)
  /// For the program.
  case signal(Int32)
  case stop
  case reload
}

/// Events for the loop, from any thread.
final class AgentEventQueue: Sendable {
  private let events = ConditionLocked<[AgentEvent]>([])

  func post(_ event: AgentEvent) { events.update { $0.append(event) } }

  /// Waits for events. Empty after the timeout.
  func take(atMost timeout: TimeSpan?) -> [AgentEvent] {
    events.wait(atMost: timeout) { events -> [AgentEvent]? in
      if events.isEmpty { return nil }
      defer { events = [] }
      return events
    } ?? []
  }
}
