internal import JSONText
internal import Primitives

/// One result of a health check.
struct HealthFinding {
  /// Raw values are those of the exit status and of `status_code`.
  enum Status: Int64 {
    case notApplicable = 0
    case ok = 1
    case informational = 2
    case warning = 3
    case critical = 4
    case invalidVersion = 5
    case insufficientPermissions = 6

    var name: String {
      switch self {
      case .notApplicable: "not_applicable"
      case .ok: "ok"
      case .informational: "informational"
      case .warning: "warning"
      case .critical: "critical"
      case .invalidVersion: "invalid_version"
      case .insufficientPermissions: "insufficient_permissions"
      }
    }
  }

  let status: Status
  /// The path that the message is about, with the mount.
  let endpoint: String
  let message: String
  /// Whether the check could not look at everything.
  let isSkipped: Bool

  init(_ status: Status, _ endpoint: String, _ message: String, isSkipped: Bool = false) {
    self.status = status
    self.endpoint = endpoint
    self.message = message
    self.isSkipped = isSkipped || status == .insufficientPermissions || status == .invalidVersion
  }

  var members: JSONObject {
    [
      "status_code": .int(status.rawValue), "status": .string(status.name), "endpoint": .string(endpoint),
      "message": .string(message),
    ]
  }
}
