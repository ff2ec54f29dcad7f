internal import JSONText
internal import Primitives

/// A result of `coffer doctor`.
struct DoctorFinding {
  /// In the order in which operators should deal with them.
  enum Severity: Int {
    /// Nothing works until this is solved.
    case outage
    case failure
    case warning
    /// Worth knowing, but not a problem.
    case info
    case skipped
    case ok

    var text: String {
      switch self {
      case .outage, .failure: "failure"
      case .warning: "warning"
      case .info: "info"
      case .skipped: "skipped"
      case .ok: "ok"
      }
    }
  }

  let severity: Severity
  let check: String
  let message: String
  /// A command or another step. Empty if there is nothing to do.
  let advice: String
  /// What the command in the advice would print. Only JSON has it.
  var details: [String] = []
  /// The API path of the engine or auth method that it concerns.
  private var mount: String?

  init(_ severity: Severity, _ check: String, _ message: String, advice: String = "") {
    self.severity = severity
    self.check = check
    self.message = message
    self.advice = advice
  }

  func about(mount: String) -> DoctorFinding {
    var finding: DoctorFinding = self
    finding.mount = mount
    return finding
  }

  var json: JSONValue {
    var json: JSONObject = [
      "check": .string(check), "result": .string(severity.text), "message": .string(message),
      "advice": .string(advice),
    ]
    json["mount"] = mount.map { .string($0) }
    if !details.isEmpty { json["details"] = .strings(details) }
    return .object(json)
  }
}
