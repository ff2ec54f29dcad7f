package import Client
internal import Primitives

/// The failures for which `HintTable` knows a next step.
package enum FailureCause: Sendable {
  case request(APIError)
  /// The server has refused to name the KV engine at a path. It does so without a right, and without an engine.
  case hiddenMount(APIError, mount: String, key: String)
  /// A KV engine has no secret with this key.
  case missingSecret(mount: String, key: String, isVersioned: Bool)
  /// A KV engine has nothing below this key.
  case missingFolder(mount: String, key: String, isVersioned: Bool)
  /// A KV engine has only the metadata of this version. The address has the form that people write.
  case deletedVersion(address: String, version: Int64)
  case destroyedVersion(address: String, version: Int64)
  case unknownFlag(String)
  case wrongArguments
}
