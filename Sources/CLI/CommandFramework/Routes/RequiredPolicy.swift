internal import Client
internal import Primitives

/// The policy for a command that sends several requests. `-output-policy` prints it.
package struct RequiredPolicy {
  private var rules: [(path: String, capabilities: [AccessCapability])] = []

  package enum AccessCapability: String, CaseIterable { case create, read, update, patch, delete, list, scan, sudo }

  package init() {}

  /// Adds a rule, or extends the rule for the same path.
  package mutating func allow(_ capabilities: AccessCapability..., path: String) {
    guard let index = rules.firstIndex(where: { $0.path == path }) else { return rules.append((path, capabilities)) }
    rules[index].capabilities += capabilities
  }

  /// Adds the rules for a namespace below the policy's.
  package mutating func include(_ other: RequiredPolicy, in namespace: String) {
    for rule in other.rules {
      for capability in rule.capabilities { allow(capability, path: namespace + rule.path) }
    }
  }

  package var text: String {
    rules.map { rule in
      RequestRendering.rule(
        path: rule.path, AccessCapability.allCases.filter(rule.capabilities.contains).map(\.rawValue))
    }.joined(separator: "\n")
  }
}

extension Invocation {
  package var asksForPolicy: Bool { self[ClientFlags.outputPolicy] && !self[ClientFlags.outputCurl] }

  /// Prints the policy and ends the command if `-output-policy` is set. Without this, a command prints only the policy
  /// for its first request.
  package func showPolicy(_ build: (inout RequiredPolicy) -> Void) throws(CommandFailure) {
    guard asksForPolicy else { return }
    var policy = RequiredPolicy()
    build(&policy)
    print(policy.text)
    throw CommandFailure(status: 0)
  }
}
