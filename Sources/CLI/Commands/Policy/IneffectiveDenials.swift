internal import AccessPolicy
package import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// Warns of a `deny` for KV version 2 that lacks `data/`. Unlike a grant with this mistake, nobody notices it.
package enum IneffectiveDenials {
  /// The first segments of the paths of KV version 2, for mounts about which the server cannot be asked yet.
  private static let areas: [String] = [
    "config", "data", "metadata", "subkeys", "delete", "undelete", "destroy", "rotation", "rotation-status",
    "rotation-journal", "ages",
  ]

  /// The server is asked only if the policy has a `deny`. If it cannot tell, there is no warning.
  /// - Parameter planned: the paths of mounts of KV version 2 that do not exist yet, each with its slash.
  package static func warnings(for text: String, _ client: APIClient?, planned: [String] = []) -> [String] {
    let denials = ((try? Policy(name: "checked", text: text))?.outlines ?? []).filter(\.denies)
    if denials.isEmpty { return [] }
    let response = try? client?.post("sys/policies/check", ["policy": .string(text), "check_paths": true])
    let findings = (response?.data?["findings"]?.arrayValue ?? []).filter { $0["kind"] == "missing_data" }
    return denials.compactMap { rule in
      let found = findings.first { $0["path"]?.stringValue == rule.path }?["suggested_path"]?.stringValue
      return (found ?? planned.lazy.compactMap { dataPath(for: rule, in: $0) }.first).map {
        PlainText.oneLine(
          "the deny for \"\(rule.path)\" in line \(rule.line) protects nothing: KV version 2 needs \"\($0)\".")
      }
    }
  }

  private static func dataPath(for rule: RuleOutline, in mount: String) -> String? {
    guard let key = rule.path.after(prefix: mount), !key.isEmpty else { return nil }
    let shapes = areas.flatMap { [PathShape(mount + $0), PathShape(mount + $0 + "/") + .anyText] }
    return shapes.contains(where: rule.sampleShape.overlaps) ? nil : mount + "data/" + key
  }
}
