internal import EngineAPI
internal import Primitives

/// Keeps a mount from locking its account in another system. No check sends a refused password again. Work does, so
/// that a repair at the other end heals by itself: with growing pauses in `attempt`, and at once in `observe`.
package struct LoginBrake: Sendable {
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

  /// Logs in, and keeps checks from repeating a refused password. For systems that rarely lock accounts, where a pause
  /// would only prolong an outage.
  package func observe<R, Failure: Error>(
    isRefusal: (Failure) -> Bool, _ logIn: () throws(Failure) -> R
  ) throws(Failure) -> R {
    do throws(Failure) {
      let result = try logIn()
      clear()
      return result
    } catch {
      if isRefusal(error) { noteRefusal("\(error)") }
      throw error
    }
  }

  /// Logs in, unless the pause after a refusal still lasts.
  /// - Parameter braked: makes the error for a login that is held back.
  package func attempt<R, Failure: Error>(
    braked: (String) -> Failure, isRefusal: (Failure) -> Bool, _ logIn: () throws(Failure) -> R
  ) throws(Failure) -> R {
    let now = logins.context.clock.now()
    let earlier = try? logins.access(login) { refusal in
      (reasonToWait: refusal?.beginAttempt(now: now) == false ? refusal?.reason : nil, count: refusal?.count ?? 0)
    }
    if let reason = earlier?.reasonToWait {
      throw braked("\(reason). The next login waits, so that the account is not locked: \(Self.remedy)")
    }
    do throws(Failure) {
      let result = try logIn()
      clear()
      return result
    } catch {
      // Logins that overlap have seen the same count, so together they raise it by one.
      if isRefusal(error) { noteRefusal("\(error)", count: (earlier?.count ?? 0) + 1) }
      _ = try? logins.access(login) { $0?.isBeingTried = false }
      throw error
    }
  }

  /// Keeps checks from sending the password again. It holds back no work.
  package func noteRefusal(_ reason: String) { noteRefusal(reason, count: 0) }

  private func noteRefusal(_ reason: String, count: Int) {
    let now = logins.context.clock.now()
    let reason = String(decoding: reason.utf8.prefix(400), as: UTF8.self)
    let isNews = try? logins.access(login) { refusal in
      let earlier = refusal?.count
      refusal = Refusal(login: login, reason: reason, time: now, count: max(earlier ?? 0, count))
      return refusal?.count != earlier
    }
    if isNews == true { logins.save() }
  }

  /// Call it when the password has worked, or has been written again.
  package func clear() { if (try? logins.access(login) { exchange(&$0, with: nil) }) != nil { logins.save() } }

  package func permitOneAttempt() throws { _ = try logins.access(login) { $0?.isReleased = true } }
}
