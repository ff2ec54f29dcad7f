package import FieldCopies
internal import Primitives

/// A secret in a KV engine (version 2) that an application needs.
package struct ApplicationSecret: Sendable {
  package let app: String
  package let mount: String
  package let path: String
  package let generated: [GeneratedValue]
  package let entered: [EnteredValue]
  let position: FilePosition
  /// Whether a `secret` block names it, and not a rule of `app_defaults`.
  var isFurther: Bool = false
  /// As for `ConfigurationObject`.
  package var namespace: String = ""

  package var copies: [FieldCopy] = []

  /// With the mount, and relative to the namespace.
  package var address: String { "\(mount)/\(path)" }

  /// The path as `coffer kv` takes it.
  package var title: String { "\(namespace)\(mount)/\(path)" }
}
