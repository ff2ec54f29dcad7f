package import JSONText
internal import Primitives

/// The program that serves a plugin's mount. Both texts are empty while none runs.
package struct RunningPlugin: Sendable {
  package let version: String
  package let sha256: String

  /// Nil if the entry of a mount table is not that of a plugin. The table has no field for that, but all other mounts
  /// have a built-in version or a deprecation status.
  package init?(mount: JSONValue) {
    guard let sha256 = mount["running_sha256"]?.stringValue else { return nil }
    self.sha256 = sha256
    version = mount["running_plugin_version"]?.stringValue ?? ""
    guard !sha256.isEmpty || version.isEmpty && mount["deprecation_status"] == nil else { return nil }
  }
}
