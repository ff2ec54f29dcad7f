package import EngineAPI
package import JSONText
internal import Primitives

/// The objects that one set of files for `config apply` declares. The next run of `config apply` undoes changes that
/// others make to these objects, and deletes the policies and login roles among them that the files no longer declare.
package struct ConfigurationOwner: Record {
  private var objects: StringMap<String> = [:]
  private var applications: StringMap<String> = [:]
  private var secrets: [String] = []
  private var prunedFolders: [String] = []
  private var removed: [String] = []
  private var source: String = ""

  package init() {}

  package static let schema: RecordSchema<ConfigurationOwner> = RecordSchema("an owner of configuration") { owner in
    owner.field(\.objects, "objects", "The file and line of each declared object, by its path in lower case.")
    owner.field(\.applications, "applications", "For objects that come from an `app` block: its name, by the path.")
    owner.field(
      \.secrets, "secrets", "The paths of the KV secrets that the files declare or read. None counts as unused."
    ).stored(.unlessDefault).shown(.unlessDefault)
    owner.field(\.prunedFolders, "pruned", "The folders in which objects are deleted unless they are declared.")
    owner.field(
      \.removed, "removed",
      """
      The paths of objects that were declared before, and may still have to be deleted. A write without this field \
      keeps them, and adds those that it drops from `objects`.
      """)
    owner.field(\.source, "source", "Where the files come from. It tells two sets of files with the same name apart.")
  }

  /// All that the files refer to.
  package var paths: [String] { Array(objects.keys) + secrets }

  /// Takes over the objects of the record that this one replaces, so that a writer who has not read that record cannot
  /// make the server forget what is still to be deleted.
  package mutating func rememberObjects(of earlier: ConfigurationOwner) {
    guard source.isEmpty || earlier.source.isEmpty || source == earlier.source else { return }
    removed = StringSet(earlier.removed + Array(earlier.objects.keys)).filter { objects[$0] == nil }.sorted()
  }

  /// Describes how this set of configuration files controls an API path: they declare the object, or prune its folder.
  /// Returns nil if `config apply` would leave a manual change at the path alone.
  package func claim(to path: String) -> JSONObject? {
    let key = path.lowercased()
    guard let position = objects[key] else {
      return prunedFolders.contains { key.hasPrefix($0) } ? ["declared": false] : nil
    }
    return ["declared": true, "position": .string(position), "application": .string(applications[key] ?? "")]
  }
}

extension Namespace {
  package var configurationOwners: StoredCollection<ConfigurationOwner> {
    StoredCollection(StorageView(store, prefix: StoragePaths.configurationOwners), "named/")
  }
}
