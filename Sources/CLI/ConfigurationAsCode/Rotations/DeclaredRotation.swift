package import JSONText
package import Primitives

/// A `rotation` block of a configuration file: the HTTP requests that replace a vendor's key in a KV secret.
package struct DeclaredRotation: Sendable {
  package enum Step: String, Sendable, CaseIterable { case login, create, apply, check, revoke }

  package let name: String
  let position: FilePosition
  /// The name of the configuration file's `app` block that contains the rotation. Empty for a rotation outside of one.
  var app: String = ""
  /// The rotation's namespace, relative to that of the command, such as `a/b/`. Empty for the command's own.
  package internal(set) var namespace: String = ""
  /// The path of the rotated secret. Like those of the further secrets that the rotation reads (`inputs`), it is
  /// relative to the rotation's namespace, as for `coffer kv`.
  package internal(set) var secret: String = ""
  package internal(set) var inputs: [(name: String, path: String, key: String)] = []
  package internal(set) var host: String = ""
  package internal(set) var authorities: String = ""
  package internal(set) var interval: String = ""
  /// Nil for the default, which depends on who runs the rotation.
  package internal(set) var grace: TimeSpan?
  /// Whether the watch checks the stored value between rotations.
  package internal(set) var verifies: Bool = true
  /// The block as it is written, to detect changes.
  package internal(set) var definition: JSONObject = [:]
  /// The fields for which Coffer generates a random value, which the `apply` step then sets at the vendor.
  package internal(set) var generated: [String] = []
  package internal(set) var steps: [Step: RequestTemplate] = [:]

  package var title: String { namespace + (app.isEmpty ? "" : app + "/") + name }
  package var fields: [String] { generated + (steps[.create]?.taken.map(\.name) ?? []) }

  /// Why the `rotation` block is invalid, or nil if it is valid.
  var validationError: String? {
    if host.isEmpty || interval.isEmpty || secret.isEmpty && app.isEmpty {
      return "a rotation needs \"secret\", \"host\" and \"interval\""
    }
    if (steps[.create] == nil) == (steps[.apply] == nil) || (steps[.apply] == nil) != generated.isEmpty {
      return "a rotation needs either a block create, or \"generate\" and a block apply"
    }
    if fields.isEmpty { return "create needs \"take\", which says where the response has the new key" }
    if steps[.check] == nil { return "a rotation needs a block check, which uses the new value" }
    return Step.allCases.lazy.compactMap { step in steps[step].flatMap { validationError(in: $0, step) } }.first
  }

  private func validationError(in request: RequestTemplate, _ step: Step) -> String? {
    let hasValue = ![.login, .create].contains(step)
    if hasValue, !request.taken.isEmpty { return "only login and create can have \"take\"" }
    if hasValue, request.names(in: .value).isEmpty { return "\(step) must use a field as {{value.NAME}}" }
    let known: [(TextPattern.Source, [String])] = [
      (.value, hasValue ? fields : []), (.input, inputs.map(\.name)), (.run, ["id", "date"]),
      (.login, step == .login ? [] : steps[.login]?.taken.map(\.name) ?? []),
    ]
    for (source, names) in known {
      guard let name = request.names(in: source).first(where: { !names.contains($0) }) else { continue }
      return "\(step) has no {{\(source).\(name)}}" + (names.isEmpty ? "" : ". It has \(names.joined(separator: ", "))")
    }
    return nil
  }
}
