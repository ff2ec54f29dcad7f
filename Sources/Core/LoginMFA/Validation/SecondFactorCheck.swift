internal import Primitives

/// The result of verifying one method's passcode.
package enum SecondFactorResult: Sendable, Equatable {
  case passed
  /// The reason, as a message for the client.
  case failed(String)
}

/// Checks the credentials of a request against the enforcements that apply to the login. Each enforcement needs one of
/// its methods. A method's passcode is verified only once and counts for all enforcements.
package struct SecondFactorCheck {
  private let credentials: MFACredentials
  private var results: StringMap<SecondFactorResult> = [:]

  package init(_ credentials: MFACredentials) { self.credentials = credentials }

  /// - Parameters:
  ///   - method: finds a method by its id.
  ///   - verify: verifies a passcode for a method.
  /// - Returns: why the first unsatisfied enforcement failed. Nil if all are satisfied.
  package mutating func firstFailure(
    of enforcements: [LoginEnforcement], method: (String) -> MFAMethod?,
    verify: (MFAMethod, String) throws -> SecondFactorResult
  ) throws -> String? {
    for enforcement in enforcements {
      if let reason = try failure(of: enforcement, method, verify) {
        return "failed to satisfy enforcement \(enforcement.name). error: \(reason)"
      }
    }
    return nil
  }

  private mutating func failure(
    of enforcement: LoginEnforcement, _ method: (String) -> MFAMethod?,
    _ verify: (MFAMethod, String) throws -> SecondFactorResult
  ) throws -> String? {
    var reasons: [String] = []
    for method in enforcement.methodIDs.compactMap(method) {
      guard let passcode = try credentials.passcode(for: method) else { continue }
      let outcome = try results[method.id] ?? verify(method, passcode)
      results[method.id] = outcome
      switch outcome {
      case .passed: return nil
      case .failed(let reason): reasons.append(reason)
      }
    }
    let summary = "login MFA validation failed for methodID: [\(enforcement.methodIDs.joined(separator: " "))]"
    if reasons.isEmpty { return summary }
    reasons.append(summary)
    return "\(reasons.count) errors occurred:\n" + reasons.map { "\t* \($0)\n" }.joined() + "\n"
  }
}
