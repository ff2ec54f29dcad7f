package import EngineAPI
package import JSONText
internal import Primitives

/// The objects that one set of files for `config apply` declares. The next run of `config apply` undoes changes that
/// others make to these objects.
package struct ConfigurationOwner: Record {
  private var objects: StringMap<String> = [:]
  private var applications: StringMap<String> = [:]
  private var prunedFolders: [String] = []

  package init() {}

  package static let schema: RecordSchema<ConfigurationOwner> = RecordSchema("an owner of configuration") { owner in
    owner.field(\.objects, "objects", "The file and line of each declared object, by its path in lower case.")
    owner.field(\.applications, "applications", "For objects that come from an `app` block: its name, by the path.")
    owner.field(\.prunedFolders, "pruned", "The folders in which objects are deleted unless they are declared.")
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
