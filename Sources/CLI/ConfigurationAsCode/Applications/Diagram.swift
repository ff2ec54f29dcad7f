internal import HCL
internal import JSONText
internal import Primitives

/// Draws the mounts and who uses them, as a Mermaid flowchart.
package enum Diagram {
  package static func text(_ objects: [ConfigurationObject]) -> String {
    var lines: [String] = ["flowchart LR"]
    for (index, namespace) in StringSet(objects.map(\.namespace)).sorted().enumerated() {
      let own = objects.filter { $0.namespace == namespace }
      if namespace.isEmpty {
        lines += nodes(own, id: "")
      } else {
        lines += ["  subgraph n\(index)[\"\(label(namespace))\"]"] + nodes(own, id: "n\(index)") + ["  end"]
      }
    }
    return lines.joined(separator: "\n") + "\n"
  }

  /// - Parameter id: keeps the nodes of namespaces apart.
  private static func nodes(_ objects: [ConfigurationObject], id: String) -> [String] {
    let mounts = objects.filter { $0.kind.name == "mount" }.sorted { $0.name < $1.name }
    let policies = StringMap(
      objects.filter { $0.kind.name == "policy" }.map { ($0.name.lowercased(), access($0, mounts)) }
    ) { $1 }
    var lines: [String] = []
    for (i, mount) in mounts.enumerated() {
      lines.append("  \(id)m\(i)[(\"\(label(mount.name)) (\(label(mount.type)))\")]")
    }
    for (i, holder) in PolicyHolders(objects).all.enumerated() {
      var uses: StringMap<Bool> = [:]
      for policy in holder.policies {
        uses.merge(policies[policy.lowercased()] ?? [:]) { $0 || $1 }
      }
      if uses.isEmpty { continue }
      let object = holder.object
      let owner = object.mount.isEmpty ? object.kind.name : object.mount
      lines.append("  \(id)s\(i)[\"\(label(owner)): \(label(object.name))\"]")
      for (m, mount) in mounts.enumerated() {
        guard let writes = uses[mount.name] else { continue }
        lines.append("  \(id)s\(i) -->|\(writes ? "reads, writes" : "reads")| \(id)m\(m)")
      }
    }
    return lines
  }

  /// The mounts to which a policy gives access, and whether it allows changes.
  private static func access(_ policy: ConfigurationObject, _ mounts: [ConfigurationObject]) -> StringMap<Bool> {
    guard let body = try? HCLParser.parse(policy.fields["policy"]?.stringValue ?? ""),
      let blocks = try? body.blocks("path")
    else { return [:] }
    var uses: StringMap<Bool> = [:]
    for block in blocks {
      let capabilities = (try? block.body.strings("capabilities")) ?? []
      guard !capabilities.isEmpty, !capabilities.contains("deny"), let path = block.labels.first else { continue }
      let writes = capabilities.contains { ["create", "update", "patch", "delete", "sudo"].contains($0) }
      // The longest mount has the path.
      guard let mount = mounts.filter({ path.hasPrefix($0.name + "/") }).max(by: { $0.name.count < $1.name.count })
      else { continue }
      uses[mount.name] = (uses[mount.name] ?? false) || writes
    }
    return uses
  }

  /// Mermaid reads quotes and `#` as its own.
  private static func label(_ text: String) -> String {
    var label = ""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\"", "#", "<", ">", "&", "`": label += "#\(scalar.value);"
      case _ where scalar.value < 0x20 || scalar.value == 0x7F: label += " "
      default: label.unicodeScalars.append(scalar)
      }
    }
    return label
  }
}
