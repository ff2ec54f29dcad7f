package import EngineAPI
internal import JSONText
internal import Primitives

/// What the checks of all auth methods have in common: `config/check` explains why logins fail. It changes nothing, and
/// logs nobody in.
package enum CheckRoute {
  package static let path: RoutePattern = "config/check"

  package static let role = Field.string("role", "The role that the client logs in with.")
  package static let username = Field.string("username", "The name of the user who cannot log in.")
  private static let addressField = Field.string(
    "address", "The address of the client that cannot log in. By default, the address of this request.")
  package static let addressDescription = addressField.description

  /// The address without a port.
  package static func address(_ call: Call) throws(EngineError) -> String {
    let text = try call[addressField] ?? ""
    if text.isEmpty { return call.remoteAddress }
    guard AddressBlock(text) != nil, !text.contains("/") else {
      throw .invalid("\"address\" must be an IP address without a port")
    }
    return text
  }

  /// The result of a probe that consists of these checks. A difference of clocks is advice, and no outage.
  package static func probeResult(_ findings: [Finding]) -> ProbeResult {
    findings.first { $0.result == .failed && $0.name != ClockCheck.name }.map { .fails("\($0.name): \($0.found)") }
      ?? .works
  }

  /// - Parameter lockoutName: the name under which failed logins count, and the mount's accessor. The command line
  ///   looks for it among the locked users.
  package static func reply(_ findings: [Finding], lockoutName: String? = nil, accessor: String = "") -> Reply {
    var data: JSONObject = [
      "findings": .array(findings.map(\.json)), "ok": .bool(!findings.contains { $0.result == .failed }),
    ]
    if let lockoutName {
      data["alias_identifier"] = .string(lockoutName)
      data["mount_accessor"] = .string(accessor)
    }
    return .data(data)
  }
}
