internal import EngineAPI
internal import Primitives

/// Keeps a mount from locking its account in another system. No check sends a refused password again. Work does, with
/// growing pauses, so that a repair at the other end heals by itself.
package struct LoginBrake: Sendable {
  /// What a refusal holds back.
  package enum Reach: Sendable { case checks, checksAndWork }

  private static let remedy: String =
    "write the password, or call sys/problems/check with the problem's ID to try it once"

  let logins: RefusedLogins
  let login: String

  /// Why a check must not log in. Nil if it may.
  package var objectionToCheck: String? {
    do {
      guard let refusal = try logins.access(login, { $0 }), !refusal.isReleased else { return nil }
      return "\(refusal.reason). No check sends this password again: \(Self.remedy)"
    } catch { return "the refused logins cannot be read" }
  }

  /// Logs in, unless the pause after a refusal still lasts.
  /// - Parameters:
  ///   - braked: makes the error for a login that is held back.
  ///   - reach: nil for an error that is no refusal of the password.
  package func attempt<R, Failure: Error>(
    braked: (String) -> Failure, reach: (Failure) -> Reach?, _ logIn: () throws(Failure) -> R
  ) throws(Failure) -> R {
    let now = logins.context.clock.now()
    if let reason = try? logins.access(login, { $0?.beginAttempt(now: now) == false ? $0?.reason : nil }) {
      throw braked("\(reason). The next login waits, so that the account is not locked: \(Self.remedy)")
    }
    do throws(Failure) {
      let result = try logIn()
      clear()
      return result
    } catch {
      if let reach = reach(error) { noteRefusal("\(error)", reach) }
      _ = try? logins.access(login) { $0?.isBeingTried = false }
      throw error
    }
  }

  package func noteRefusal(_ reason: String, _ reach: Reach) {
    let now = logins.context.clock.now()
    let reason = String(decoding: reason.utf8.prefix(400), as: UTF8.self)
    let isNews = try? logins.access(login) { refusal in
      let earlier = refusal?.count
      refusal = Refusal(login: login, reason: reason, time: now, count: (earlier ?? 0) + (reach == .checks ? 0 : 1))
      return refusal?.count != earlier
    }
    if isNews == true { logins.save() }
  }

  /// Call it when the password has worked, or has been written again.
  package func clear() { if (try? logins.access(login) { exchange(&$0, with: nil) }) != nil { logins.save() } }

  package func permitOneAttempt() throws { _ = try logins.access(login) { $0?.isReleased = true } }
}
