internal import GoTemplate
internal import Primitives

extension Sprig {
  static func defineVersions(_ table: inout FunctionTable) {
    table.define("semver", [.string]) { call throws(TemplateError) in .object(try version(call, 0)) }
    table.define("semverCompare", [.string, .string]) { call throws(TemplateError) in
      // Each condition reads the version.
      try call.execution.spend(steps: call[0].textBytes * call[1].textBytes)
      guard let constraint = VersionConstraint(call.text(0)) else {
        throw TemplateError("improper constraint: \(call.text(0))")
      }
      return .bool(constraint.allows(try version(call, 1)))
    }
  }

  private static func version(_ call: FunctionCall, _ index: Int) throws(TemplateError) -> SemanticVersion {
    guard let version = SemanticVersion(call.text(index)) else { throw TemplateError("Invalid Semantic Version") }
    return version
  }
}
