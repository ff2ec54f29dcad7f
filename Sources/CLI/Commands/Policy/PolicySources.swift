internal import AccessPolicy
internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// The policies for a command: from files, from the server if requested, and built in.
struct PolicySources {
  private var policies: StringMap<Policy> = [:]
  private var absent: StringSet = []
  private let client: APIClient?

  /// - Parameter client: nil if the server is not used.
  init(client: APIClient?) { self.client = client }

  mutating func add(_ name: String, text: String, from source: String) throws(CommandFailure) {
    guard name != Policy.rootName else { throw .local("The root policy has no rules and cannot be replaced") }
    do throws(PolicyError) {
      policies[name] = try Policy(name: name, text: PolicyText.decoded(text))
    } catch { throw .local("Error reading policy \"\(name)\" from \(source): \(error)") }
  }

  mutating func add(_ name: String, file path: String, _ call: Invocation) throws(CommandFailure) {
    let bytes: [UInt8]
    do throws(FileError) { bytes = try call.environment.files.read(call.environment.expanded(path)).get() } catch {
      throw .local("Error reading policy \"\(name)\": \(error)")
    }
    let text: String
    do throws(FileError) { text = try TextFile.text(bytes) } catch {
      throw .local("Error reading policy \"\(name)\": \(error)")
    }
    try add(name, text: text, from: path)
  }

  enum Lookup {
    case policy(Policy)
    /// The server has no policy with this name. It grants nothing.
    case absent
    case unknown
  }

  mutating func find(_ name: String, _ call: Invocation) throws(CommandFailure) -> Lookup {
    if name == Policy.rootName { return .policy(.root) }
    if let policy = policies[name] { return .policy(policy) }
    if absent.contains(name) { return .absent }
    if let client {
      let secret = try call.attempt("Error reading policy named \(name)") { () throws(APIError) in
        try client.read("sys/policies/acl/\(name)")
      }
      guard let text = secret?.data?["policy"]?.stringValue else {
        absent.insert(name)
        return .absent
      }
      try add(name, text: text, from: "the server")
    } else {
      let builtin: String
      switch name {
      case "default": builtin = BuiltinPolicies.default
      case "response-wrapping": builtin = BuiltinPolicies.responseWrapping
      case "control-group": builtin = BuiltinPolicies.controlGroup
      default: return .unknown
      }
      try add(name, text: builtin, from: "the program")
    }
    return policies[name].map { .policy($0) } ?? .unknown
  }
}
