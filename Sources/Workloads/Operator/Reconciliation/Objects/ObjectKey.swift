package import KubernetesClient
internal import Primitives

/// Identifies an object of any type in the cluster.
package struct ObjectKey: Sendable, Hashable, CustomStringConvertible {
  package let type: ResourceType
  package let name: ObjectName

  package init(_ type: ResourceType, _ name: ObjectName) {
    self.type = type
    self.name = name
  }

  package var description: String { "\(type.kind) \(name)" }

  package static func == (a: ObjectKey, b: ObjectKey) -> Bool { a.type.plural == b.type.plural && a.name == b.name }

  package func hash(into hasher: inout Hasher) {
    hasher.combine(ByteKey(type.plural))
    hasher.combine(name)
  }
}
