package import EngineAPI
package import Primitives

/// What is stored about a namespace below the root.
package struct NamespaceRecord: Record {
  package var id: NamespaceID = .root
  package var uuid: String = ""
  package var path: NamespacePath = .root
  package var customMetadata: StringMap<String> = [:]

  package init() {}

  package static let schema: RecordSchema<NamespaceRecord> = RecordSchema("a namespace") { record in
    record.state(\.id, "id").essential().shown()
    record.state(\.uuid, "uuid").essential().shown()
    record.state(\.path, "path").essential().shown()
    record.state(\.customMetadata, "custom_metadata").shown()
  }

  var storageKey: String { StoragePaths.namespaces + id.description }
}
