internal import AccessPolicy
internal import Client
internal import CommandFramework
internal import ConfigurationAsCode
internal import JSONText
internal import Primitives

extension ServerComparison {
  /// Warnings about declared rules that lack `data/`, for the mounts that exist and those that the plan creates.
  var rulesWithoutData: [String] {
    let planned = namespaces.flatMap { part in part.plannedVersionedMounts.map { part.declared.namespace + $0 } }
    return namespaces.flatMap { part in
      part.rulesWithoutData(planned: planned.compactMap { $0.after(prefix: part.declared.namespace).map(String.init) })
    }
  }
}

extension NamespaceComparison {
  /// The server checks this many rules well within its time limit.
  private static let rulesPerRequest: Int = 200

  fileprivate var plannedVersionedMounts: [String] {
    changes.filter { $0.action != .delete }.map(\.object).filter { object in
      let type = object.fields["type"]
      let version = object.fields["options"]?["version"]
      return object.kind.name == "mount" && (type == "kv-v2" || type == "kv" && (version == "2" || version == 2))
    }.map { $0.name + "/" }
  }

  /// - Parameter planned: the paths of mounts of KV version 2 as this namespace spells them, each with its slash.
  fileprivate func rulesWithoutData(planned: [String]) -> [String] {
    let policies = declared.objects.filter { $0.kind.name == "policy" }.compactMap { object in
      (try? Policy(name: "checked", text: object.fields["policy"]?.stringValue ?? "")).map { (object.title, $0) }
    }
    let mounts = planned + (exists ? existingMounts(of: policies.flatMap { $0.1.outlines }) : [])
    return policies.flatMap { title, policy in
      policy.rulesWithoutData { rule in mounts.first { rule.path.hasPrefix($0) } }
        .map { PlainText.oneLine("\(title): \($0.warning)") }
    }
  }

  /// The mounts in which the server finds one of these rules without `data/`. Any token may ask that, unlike for the
  /// list of mounts, and the response covers the namespaces below. If the server cannot tell, there are none.
  private func existingMounts(of rules: [RuleOutline]) -> [String] {
    let paths = rules.map(\.path).filter { $0.contains("/") && !$0.hasPrefix("sys/") && !$0.hasPrefix("auth/") }
      .withoutDuplicates()
    return stride(from: 0, to: paths.count, by: Self.rulesPerRequest).flatMap { start in
      let denials = paths[start...].prefix(Self.rulesPerRequest).map { ($0, ["capabilities": ["deny"]] as JSONValue) }
      let text = JSONText(["path": .object(JSONObject(denials))] as JSONObject).string
      let response = try? client.post("sys/policies/check", ["policy": .string(text), "check_paths": true])
      return (response?.data?["findings"]?.arrayValue ?? []).compactMap(Self.mount(in:))
    }.withoutDuplicates()
  }

  /// The mount is the longest part of a finding's path after which its suggestion has `data/`.
  private static func mount(in finding: JSONValue) -> String? {
    guard finding["kind"] == "missing_data", let path = finding["path"]?.stringValue else { return nil }
    let segments = path.split(separator: "/")
    return segments.indices.map { segments[...$0].joined(separator: "/") + "/" }.last { mount in
      path.after(prefix: mount).map { finding["suggested_path"]?.stringValue == mount + "data/" + $0 } == true
    }
  }
}
