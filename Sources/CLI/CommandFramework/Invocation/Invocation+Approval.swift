package import Client
internal import Primitives

extension Invocation {
  /// Tells how a request that waits for approval goes on. Scripts would take standard output for the secret.
  package func announce(_ pending: PendingApproval, at address: ServerAddress) {
    // A requester from above may lack the right to unwrap in the namespace. The token itself always has it.
    warn(
      """
      \(instructions(for: pending, at: address))
      After the approval, this performs the request once:

          \(environment.openBao.name(for: "VAULT_TOKEN"))=\(pending.wrapping.token) \(programName) unwrap

      """)
  }

  /// What a requester passes on to the approvers.
  package func instructions(for pending: PendingApproval, at address: ServerAddress) -> String {
    let link = PendingApproval.link(
      address: address.origin + address.basePath, accessor: pending.wrapping.accessor, namespace: pending.namespace)
    return """
      The request for \(pending.wrapping.creationPath) needs approval within \
      \(PlainText.duration(seconds: pending.wrapping.ttl)). It was not performed.

          Accessor:  \(pending.wrapping.accessor)
          Approve:   \(programName) approval approve \(pending.arguments)
          Or open:   \(link)

      """
  }
}
