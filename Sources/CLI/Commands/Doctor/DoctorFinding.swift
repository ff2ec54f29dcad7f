internal import Client
internal import CommandFramework
internal import Cryptography
internal import JSONText
internal import Primitives
internal import ServerProblems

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

    var color: CommandEnvironment.Color? {
      switch self {
      case .outage, .failure: .red
      case .warning: .yellow
      case .info, .skipped: nil
      case .ok: .green
      }
    }
  }

  private(set) var severity: Severity
  private(set) var check: String
  let message: String
  /// A command or another step. Empty if there is nothing to do.
  let advice: String
  /// What the command in the advice would print. Only JSON has it.
  var details: [String] = []
  /// For the problems of the server's list, and for its other warnings.
  var id: String?
  /// Who has accepted the warning, why, and until when.
  private(set) var acceptance: JSONValue?
  /// The policy that has to change.
  var policy: String?
  /// These two are set for a problem of the server's list.
  var kind: String?
  var since: String?
  /// The API path of the engine or auth method that it concerns.
  private var mount: String?

  init(_ severity: Severity, _ check: String, _ message: String, advice: String = "") {
    self.severity = severity
    self.check = check
    self.message = message
    self.advice = advice
  }

  /// Only a missing right may leave a check out.
  init(unread path: String, for check: String, _ error: APIError) {
    if error.status == 403 {
      self.init(.skipped, check, "the token may not read \(path)")
    } else if case .needsApproval = error {
      self.init(.skipped, check, "reading \(path) needs an approval")
    } else {
      self.init(.failure, check, PlainText.oneLine("the check could not read \(path): \(error.summary)"))
    }
  }

  static func byUrgency(_ findings: [DoctorFinding]) -> [DoctorFinding] {
    findings.sorted { $0.severity.rawValue < $1.severity.rawValue }
  }

  /// The same finding, as the problem of this kind.
  func being(_ kind: ProblemKind) -> DoctorFinding {
    var finding: DoctorFinding = self
    finding.id = kind.rawValue
    finding.kind = kind.rawValue
    return finding
  }

  /// Whether `sys/problems/accept` takes its ID.
  var isAcceptable: Bool {
    id != nil && acceptance == nil && (severity == .warning || kind.flatMap(ProblemKind.init)?.isAcceptable == true)
  }

  mutating func accept(with acceptance: JSONValue?) {
    guard isAcceptable, let acceptance else { return }
    severity = .info
    self.acceptance = acceptance
  }

  /// Gives an ID to a warning that is not in the server's list. It is a fingerprint, so that an acceptance does not cover
  /// what the warning says later, such as a second policy.
  func identified(acceptances: [JSONValue]) -> DoctorFinding {
    guard severity == .warning, id == nil else { return self }
    let content = JSONText(JSONValue.strings([check, message] + details))
    var finding: DoctorFinding = self
    finding.id = "warning:" + Hex.encode(Array(HashFunction.sha256.digest(of: content.bytes).prefix(6)))
    finding.accept(with: acceptances.first { $0["id"]?.stringValue == finding.id })
    return finding
  }

  /// - Parameter path: empty for the root.
  func inNamespace(_ path: String) -> DoctorFinding {
    var finding: DoctorFinding = self
    if !path.isEmpty { finding.check = "\(check) in the namespace \(PlainText.oneLine(path))" }
    return finding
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
    json["id"] = id.map { .string($0) }
    json["accepted"] = acceptance
    if isAcceptable { json["acceptable"] = true }
    json["policy"] = policy.map { .string($0) }
    json["since"] = since.map { .string($0) }
    json["mount"] = mount.map { .string($0) }
    if !details.isEmpty { json["details"] = .strings(details) }
    return .object(json)
  }
}
