internal import EngineAPI
internal import Primitives

/// The namespaces that a migration fills. Only a migration gets this value, so no request can choose an ID.
package struct MigrationNamespaces {
  let state: ActiveState

  package var root: Namespace { state.rootNamespace }

  /// Creates a namespace of another server with its IDs, after its parent. No limits apply.
  /// - Parameter mounts: its mount table. Built-in mounts that it lacks are added.
  package func adopt(_ record: NamespaceRecord, mounts: [MountEntry]) throws -> Namespace {
    try state.namespaceEditor.adopt(record, mounts: mounts)
    guard let namespace = try state.namespaces.namespace(record.id) else { throw NamespaceTree.notFound }
    return namespace
  }
}
