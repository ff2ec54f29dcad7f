internal import Primitives

/// The first line of a policy that an `app` block generates. It tells later runs which application the policy is for.
struct PolicyHeading {
  static let reader: PolicyHeading = PolicyHeading(start: "# What the application \"", end: "\" reads.")
  static let operators: PolicyHeading = PolicyHeading(start: "# For those who operate the application \"", end: "\".")

  private let start: String
  private let end: String

  func text(_ app: String) -> String { start + app + end }

  /// Nil for a policy that no `app` block has generated.
  static func application(of policy: ConfigurationObject) -> String? {
    guard let line = policy.text("policy").lines.first else { return nil }
    for heading in [reader, operators] {
      guard let rest = line.after(prefix: heading.start).map(String.init), rest.hasSuffix(heading.end) else { continue }
      return String(decoding: rest.utf8.dropLast(heading.end.utf8.count), as: UTF8.self)
    }
    return nil
  }
}
