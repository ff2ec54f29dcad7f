internal import JSONText
internal import Primitives

/// A check of one aspect of a PKI mount.
struct HealthCheck {
  /// Limits that a configuration file can change. Texts are durations or numbers.
  struct Limits {
    let values: JSONObject

    func time(_ name: String) -> TimeSpan { TimeSpan(api: values[name]?.plainText ?? "") ?? .zero }
    func number(_ name: String) -> Int { Int(values[name]?.plainText ?? "") ?? 0 }
    func list(_ name: String) -> [String] { values[name]?.arrayValue?.compactMap(\.stringValue) ?? [] }
  }

  typealias Run = (MountSurvey, Limits) throws(MountSurvey.Denied) -> [HealthFinding]

  let name: String
  /// The limits without a configuration file.
  let defaults: JSONObject
  let run: Run

  init(_ name: String, _ defaults: JSONObject = [:], _ run: @escaping Run) {
    self.name = name
    self.defaults = defaults
    self.run = run
  }

  static var all: [HealthCheck] {
    authorityChecks + leafChecks + revocationChecks + roleChecks + policyChecks + storageChecks + mountChecks
  }
}
