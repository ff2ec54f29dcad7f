internal import CommandFramework
internal import ConfigurationAsCode
internal import Primitives

/// Flags that `plan` and `apply` share.
enum ChangeFlags {
  static let prune = Flag<Bool>(
    "prune",
    """
    Also delete objects that the files do not declare, of the kinds that they contain. So removing the last \
    block of a kind deletes nothing.
    """)
  static let allowDestroy = Flag<[String]>(
    "allow-destroy",
    "Path of a mount, audit device or key that may be deleted with its data, such as kvv2 or auth/oidc. Repeatable.")
  static let adopt = Flag<[String]>(
    "take-over", "Application that may overwrite policies and roles which it has not made. Repeatable.")
  static let placeholders = Flag<Bool>(
    "placeholders", "For sandboxes: fill in the values that a person would have to enter.")

  static var all: [any AnyFlag] { [ConfigurationFolder.variable, prune, allowDestroy, adopt, placeholders] }

  static func comparison(_ call: Invocation) -> Comparison {
    var comparison = Comparison()
    comparison.deletesUndeclared = call[prune]
    comparison.keepsPoliciesOfLogins = call[prune]
    comparison.destroyable = StringSet(call[allowDestroy].map { $0.trimming("/") })
    comparison.adopting = StringSet(call[adopt])
    comparison.fillsPlaceholders = call[placeholders]
    comparison.engineTypes = call.environment.engineTypes()
    return comparison
  }
}
