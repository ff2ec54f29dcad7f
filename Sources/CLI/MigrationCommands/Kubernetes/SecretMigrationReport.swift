internal import CommandFramework
internal import Commands
internal import JSONText
internal import Primitives

/// What a migration does or did, and what the person has to do. It contains names, never values.
struct SecretMigrationReport {
  let migration: SecretMigration
  let root: KVPath
  /// One for each item.
  var states: [SecretTransfer.State] = []
  /// Where the manifests are; nil if nothing was written.
  var folder: String?
  /// Files with other contents.
  var keptFiles: [String] = []

  private func path(_ item: SecretMigration.Item) -> String {
    [root.mount, root.key, item.path].filter { !$0.isEmpty }.joined(separator: "/")
  }

  private static func names(_ item: SecretMigration.Item) -> [String] { item.secrets.map(\.name.description) }

  func print(_ output: Output) {
    guard output.isTable else { return output.structured(json) }
    if migration.items.isEmpty {
      output.line("There are no Secrets to migrate.")
    } else {
      output.line(
        Table.text(
          header: ["Secret", "Kubernetes", "State"],
          rows: zip(migration.items, states).map { [path($0), Self.names($0).joined(separator: ", "), $1.rawValue] }))
    }
    for (title, lines) in sections where !lines.isEmpty {
      output.line("\n\(title):")
      for line in lines { output.line("  " + line) }
    }
    if migration.items.isEmpty { return }
    if let folder {
      output.line("\nThe manifests are in \(folder). Delete the old ones only when the new resources are in sync.")
    } else {
      output.line("\nNothing was written. With -to=FOLDER, the command writes the secrets and the manifests.")
    }
  }

  private var sections: [(title: String, lines: [String])] {
    let items = migration.items
    let exposed = items.compactMap { item in item.exposure.map { "\(path(item)): \($0)" } }
    let writers = items.flatMap(\.writers).unique.map { writer in
      "\(writer): " + items.filter { $0.writers.contains { $0 == writer } }.flatMap(Self.names).joined(separator: ", ")
    }
    let immutable = items.flatMap(\.secrets).filter(\.isImmutable).map(\.name.description)
    let omitted = migration.omissions.map(\.reason).unique.map { reason in
      "\(reason): " + migration.omissions.filter { $0.reason == reason }.map(\.name.description).joined(separator: ", ")
    }
    let equal = migration.candidates.map { "-same=\($0)" }
    return [
      ("Due for rotation, because a Git history keeps the values", exposed),
      ("Programs that wrote these Secrets. Stop them before you apply the manifests", writers),
      ("Immutable. Delete them when you apply the manifests, and the operator creates them again", immutable),
      ("Equal, but nothing proves that a program copies them. If they are copies, add", equal),
      ("Not migrated", omitted), ("Files with other contents, which stay without -force", keptFiles),
    ]
  }

  private var json: JSONValue {
    [
      "secrets": .array(
        zip(migration.items, states).map { item, state in
          [
            "path": .string(path(item)), "kubernetes": .strings(Self.names(item)), "state": .string(state.rawValue),
            "due_for_rotation": .bool(item.exposure != nil), "writers": .strings(item.writers),
          ]
        }),
      "equal": .strings(migration.candidates.map(\.description)),
      "not_migrated": .array(
        migration.omissions.map { ["name": .string($0.name.description), "reason": .string($0.reason)] }),
      "kept_files": .strings(keptFiles),
    ]
  }
}
