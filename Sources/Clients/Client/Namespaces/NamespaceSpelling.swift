internal import Primitives

/// The spellings of a namespace in flags, variables, resources and `X-Vault-Namespace`.
package enum NamespaceSpelling {
  /// What stands before the namespace's paths, such as `a/b/`. Empty for the root.
  package static func prefix(_ text: String) -> String {
    let path = text.trimming("/")
    return path.isEmpty || path == "root" ? "" : path + "/"
  }
}
