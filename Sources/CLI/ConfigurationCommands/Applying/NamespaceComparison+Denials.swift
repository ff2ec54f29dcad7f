internal import Commands
internal import ConfigurationAsCode
internal import JSONText
internal import Primitives

extension NamespaceComparison {
  /// Warnings about the declared policies, for the mounts that exist and those that the plan creates.
  var ineffectiveDenials: [String] {
    let planned = changes.filter { $0.action != .delete }.map(\.object).filter { object in
      let type = object.fields["type"]
      let version = object.fields["options"]?["version"]
      return object.kind.name == "mount" && (type == "kv-v2" || type == "kv" && (version == "2" || version == 2))
    }.map { $0.name + "/" }
    return declared.objects.filter { $0.kind.name == "policy" }.flatMap { policy in
      let text = policy.fields["policy"]?.stringValue ?? ""
      return IneffectiveDenials.warnings(for: text, exists ? client : nil, planned: planned).map {
        "\(policy.title): \($0)"
      }
    }
  }
}
