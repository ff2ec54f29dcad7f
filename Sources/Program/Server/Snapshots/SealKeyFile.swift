internal import Client
internal import CommandFramework
internal import JSONText
internal import Kernel
internal import KubernetesClient
internal import Primitives
internal import SealAPI
internal import SecretMemory
internal import StaticSeal
internal import YAML

/// A person's copy of a static seal's key, usable as a seal. People save the key without its key ID, so it is tried
/// with whatever ID the wrapped data names.
struct SealKeyFile: Seal {
  let type: String = "static"
  private let key: SecretBytes
  /// The credentials of the snapshot bucket, as `COFFER_RESTORE_S3_*` variables. Empty unless the key file is a saved
  /// Kubernetes Secret that contains them.
  private(set) var variables: StringMap<String> = [:]
  private var isManifest: Bool = false
  private var hasEmptyBucketKey: Bool = false

  init(key: SecretBytes) throws(CommandFailure) {
    self.key = key
    do throws(SealError) { _ = try seal(id: "copy") } catch {
      throw .local("This is not a valid seal key: it must have 32 bytes, raw or in hexadecimal or base64")
    }
  }

  /// Reads a static seal's key from a file.
  /// - Parameter path: a file with the key itself, or with the manifest of the key's Kubernetes Secret.
  init(path: String, _ environment: CommandEnvironment) throws(CommandFailure) {
    let bytes: [UInt8]
    do throws(FileError) { bytes = try environment.files.read(environment.expanded(path)).get() } catch {
      throw .local("Error reading the key: \(error)")
    }
    let manifest = try? YAMLReader.read(bytes)
    func value(_ name: String) -> [UInt8]? {
      manifest?["stringData"]?[name]?.stringValue.map { Array($0.utf8) }
        ?? manifest?["data"]?[name]?.stringValue.flatMap { try? Base64.decode($0) }
    }
    try self.init(key: SecretBytes(copying: value("key") ?? bytes))
    for name in ["ACCESS_KEY_ID", "SECRET_ACCESS_KEY"] {
      variables["COFFER_RESTORE_S3_" + name] = value("AWS_" + name).map { String(decoding: $0, as: UTF8.self) }
    }
    isManifest = value("key") != nil
    hasEmptyBucketKey = variables.values.contains(where: \.isEmpty)
    if hasEmptyBucketKey { variables = [:] }
  }

  /// A drill must not pass with credentials that the restore would lack.
  func checkBucketKeys(_ call: Invocation) throws(CommandFailure) {
    if hasEmptyBucketKey {
      throw .remote("The drill has failed: AWS_ACCESS_KEY_ID or AWS_SECRET_ACCESS_KEY is empty in the saved Secret")
    }
    if isManifest, variables.isEmpty {
      call.warn("The saved Secret has no keys for the bucket, so this uses the credentials of this environment.")
    }
  }

  func wrap(_ key: SecretBytes) throws(SealError) -> SealedKey { try seal(id: "copy").wrap(key) }
  func unwrap(_ sealed: SealedKey) throws(SealError) -> SecretBytes {
    do throws(SealError) { return try seal(id: sealed.keyID).unwrap(sealed) } catch {
      throw .refused("this is not the key that has sealed it")
    }
  }

  private func seal(id: String) throws(SealError) -> StaticSeal {
    try StaticSeal(.init(currentKeyID: id, currentKey: "copy"), random: .system) { _ in
      nil
    } fetch: { [key] _ in
      key
    }
  }

  /// Has the server verify and record that this copy of the seal's key exists. Only an encrypted challenge is sent, not
  /// the key.
  func verifyCopy(to client: APIClient, _ call: Invocation) throws(CommandFailure) {
    let path = "sys/verify-seal/key-copy"
    let failure = "Error verifying the key with the server"
    let state = try call.attempt(failure) { () throws(APIError) in try client.read(path)?.data }
    guard state?["needed"] == true, let id = state?["key_id"]?.stringValue,
      let ciphertext = try? seal(id: id).wrap(SealKeyCopy.challenge)
    else { throw .remote("\(failure): it does not depend on the key of a static seal") }
    let result = try call.attempt(failure) { () throws(APIError) in
      try client.put(path, ["proof": .string(Base64.encode(ciphertext.ciphertext))])?.data
    }
    guard result?["verified"]?.stringValue != nil else { throw .remote("\(failure): it has not recorded the copy") }
  }
}
