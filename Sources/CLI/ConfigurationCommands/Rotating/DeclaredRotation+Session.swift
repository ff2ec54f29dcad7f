internal import Client
internal import CommandFramework
internal import Commands
internal import ConfigurationAsCode
internal import Cryptography
internal import JSONText
internal import KVRotation
internal import Primitives

extension DeclaredRotation {
  /// What the server records about the block, so that `config plan` sees changes, and the secret can become overdue.
  var declaration: JSONObject {
    ["interval": .string(interval), "fields": .strings(fields.sorted()), "declaration": .string(digest)]
  }

  var digest: String {
    Hex.encode(HashFunction.sha256.digest(of: JSONText(sorting: .object(definition)).bytes).prefix(8))
  }

  /// The paths in a file are untrusted, so that a tenant's rotation cannot reach a secret of a parent namespace.
  func client(_ client: APIClient) -> APIClient { client.entering(namespace).withUntrustedPaths }

  /// - Parameter declared: the files, with the copies and the objects that need the rotated value.
  func session(_ call: Invocation, _ client: APIClient, in declared: DeclaredConfiguration) throws(CommandFailure) -> (
    RotationSession, HTTPVendor
  ) {
    let own = self.client(client)
    var session = RotationSession(target: try KVPath(rotating: secret, call, own), client: own, call: call)
    session.declaration = declaration
    session.updateCopies = { CopyRun(declared.secrets(copying: self), client).failures }
    session.referringObjects = declared.references(to: self).map { ReferringObject($0, call, client) }
    return (session, HTTPVendor(self, call, own, runID: session.runID))
  }

  /// The mode of `config apply`, with or without `-watch`.
  func unattendedMode(_ client: APIClient, beginsRotations: Bool) -> RotationMode {
    .watch(
      RotationMode.Watch(
        grace: grace, verifies: verifies, restoreID: client.lastRestoreID() ?? "", beginsRotations: beginsRotations))
  }
}
