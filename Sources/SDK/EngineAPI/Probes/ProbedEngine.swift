package import Primitives

/// An engine or auth method that depends on other systems, and can find out whether they work for it.
///
/// A failure needs both a real request, whose client may be at fault, and a probe, which may ask for something that no
/// client needs. A probe that fails alone gives a warning. Probes are repeated while either problem lasts.
///
/// Routes that issue credentials are watched without the engine's help. So are logins, renewals and revocations that
/// use `MountContext.http`. Other work reports its results to `MountContext.probes`.
///
/// Checks run beside `Engine.work`, on other threads. They only read, and send no password that was refused.
package protocol ProbedEngine: Engine {
  var context: MountContext { get }

  /// The names of the systems, for the regular probes.
  func systems() throws -> [String]

  /// Tries what the mount needs from a system, without changing anything there. Every wait needs a time limit.
  func probe(_ system: String, now: Timestamp) throws -> ProbeResult

  /// Lets the next probe send a refused password, because a person has asked for that.
  func permitOneLogin(to system: String) throws

  /// Tries the stored credentials that are due. Returns when to call it again.
  func checkCredentials(now: Timestamp) throws -> Timestamp?

  /// Tries the stored credential that has this name in a problem, even if it was refused.
  func checkCredential(named name: String) throws

  /// The beginning of the API paths of the roles that issue credentials.
  var rolePrefix: String { get }

  func system(ofLogin grant: LoginGrant) -> String

  /// The system in which a role has its accounts. Nil if there is no such role.
  func system(ofRole name: String) throws -> String?

  /// Schedules the background work again that has failed while a system did not work.
  func resumeWork(now: Timestamp)
}

extension ProbedEngine {
  package func systems() throws -> [String] { [ProbeRequests.onlySystem] }
  package func permitOneLogin(to system: String) throws {}
  package func checkCredentials(now: Timestamp) throws -> Timestamp? { nil }
  package func checkCredential(named name: String) throws {}
  package var rolePrefix: String { "roles/" }
  package func system(ofLogin grant: LoginGrant) -> String { ProbeRequests.onlySystem }
  package func system(ofRole name: String) throws -> String? { nil }
  package func resumeWork(now: Timestamp) {}
}

package enum ProbeResult: Sendable, Equatable {
  case works
  /// With the reason, which never contains a secret.
  case fails(String)
  /// The mount does not need the system, for example because it is not configured.
  case unused
  /// The probe could not tell, so an earlier failure stays.
  case unknown
}
