internal import AutoAuth
internal import Client
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import ServerLogging

/// Why there are no credentials for a login.
struct CredentialError: Error, Sendable, Equatable, CustomStringConvertible {
  let description: String
  init(_ description: String) { self.description = description }
}

/// Reads the credentials of an auth method from their files. It keeps those whose files are removed after reading.
final class CredentialFileReader {
  private let source: CredentialSource
  private let server: ServerAccess
  private let log: Logger
  private var roleID: String?
  private var secretID: SecretBytes?
  /// The JWT, the password or the token.
  private var kept: SecretBytes?
  private var version: FileVersion?

  init(_ source: CredentialSource, server: ServerAccess, log: Logger) {
    self.source = source
    self.server = server
    self.log = log
  }

  /// How often to look for new credentials. Nil if the files cannot announce any.
  var checkInterval: TimeSpan? {
    switch source {
    case .jwt(_, let file), .ldap(_, let file): file.readInterval
    case .appRole(_, .some, _, _): .seconds(1)
    case .tokenFile, .kubernetes: .minutes(1)
    case .appRole, .certificate, .given: nil
    }
  }

  /// Whether the file with the credentials has changed since the last login.
  func hasNewCredentials() -> Bool {
    guard let file = watchedFile, let current = AgentFile.version(file), current.size > 0 else { return false }
    return current != version
  }

  private var watchedFile: String? {
    switch source {
    case .jwt(_, let file), .ldap(_, let file): file.path
    case .appRole(_, let secretIDFile, _, _): secretIDFile
    case .tokenFile(let path), .kubernetes(_, let path): path
    case .certificate, .given: nil
    }
  }

  func read() throws(CredentialError) -> LoginMaterial {
    // Before reading, so that a change in between is noticed later.
    version = watchedFile.flatMap { AgentFile.version($0) }
    switch source {
    case .appRole(let roleIDFile, let secretIDFile, let removes, let wrappingPath):
      let role = try readRoleID(roleIDFile)
      guard let secretIDFile else { return .credentials(.appRole(roleID: role, secretID: nil)) }
      let secret = try readSecretID(secretIDFile, removes: removes, wrappingPath: wrappingPath)
      return .credentials(.appRole(roleID: role, secretID: secret))
    case .certificate(let files): return .credentials(.certificate(role: files.role))
    case .jwt(let role, let file):
      guard let jwt = try readKept(file) else {
        throw CredentialError("latest known jwt is empty, cannot authenticate")
      }
      return .credentials(.jwt(role: role, token: jwt))
    case .kubernetes(let role, let path):
      guard let token = try? text(path) else {
        throw CredentialError("error reading the service account token: \(path)")
      }
      return .credentials(.kubernetes(role: role, serviceAccountToken: token))
    case .ldap(let username, let file):
      guard let password = try readKept(file) else {
        throw CredentialError("latest known password is empty, cannot authenticate")
      }
      return .credentials(.ldap(username: username, password: password))
    case .tokenFile(let path): return .token(try readToken(path))
    case .given(let material): return material
    }
  }

  // MARK: AppRole

  private func readRoleID(_ path: String) throws(CredentialError) -> String {
    if let read = try? text(path) { roleID = read.text }
    guard let roleID else { throw CredentialError("no known role ID") }
    return roleID
  }

  private func readSecretID(
    _ path: String, removes: Bool, wrappingPath: String?
  ) throws(CredentialError) -> SecretBytes {
    let read: SecretBytes?
    do throws(LocalFileError) { read = try text(path) } catch {
      guard let secretID else { throw CredentialError("no known secret ID (\(error))") }
      return secretID
    }
    guard let read else {
      guard let secretID else { throw CredentialError("secret ID file empty and no cached secret ID known") }
      return secretID
    }
    let secret = try wrappingPath.map { path throws(CredentialError) in try unwrap(read, madeAt: path) } ?? read
    secretID = secret
    if removes { remove(path) }
    return secret
  }

  /// Compares where the wrapping token was made, so that nobody can pass off another secret.
  private func unwrap(_ token: SecretBytes, madeAt expected: String) throws(CredentialError) -> SecretBytes {
    let found: JSONObject?
    do throws(APIError) {
      let body: JSONObject = ["token": .string(token.text)]
      found = try server.client(token: nil).put("sys/wrapping/lookup", body)?.data
    } catch { throw CredentialError("error looking up wrapped secret ID: \(error.line)") }
    // Any tenant can reproduce a relative path. No namespace means the root, or a server that does not tell.
    let tenant = NamespaceSpelling.prefix(found?["namespace_path"]?.stringValue ?? "")
    let own = tenant.isEmpty ? "" : NamespaceSpelling.prefix(server.configuration.namespace)
    let path = found?["creation_path"]?.stringValue.map { tenant + $0 }
    guard path == own + expected else {
      throw CredentialError("unable to validate wrapping token creation path: it was made at \(path ?? "?")")
    }
    do throws(APIError) {
      let data = try server.client(token: token).put("sys/wrapping/unwrap", nil)?.data
      if let secret = data?["secret_id"]?.stringValue { return SecretBytes(secret) }
    } catch { throw CredentialError("error unwrapping secret ID: \(error.line)") }
    throw CredentialError("the wrapping token contains no secret ID")
  }

  // MARK: Files

  private func readKept(_ file: CredentialFile) throws(CredentialError) -> SecretBytes? {
    guard let read = try? text(file.path) else { return kept }
    kept = read
    if file.isRemoved { remove(file.path, followsLinks: file.followsLinks) }
    return read
  }

  private func readToken(_ path: String) throws(CredentialError) -> SecretBytes {
    let read: SecretBytes?
    do throws(LocalFileError) { read = try text(path) } catch {
      guard let kept else { throw CredentialError("error reading token file and no cached token known: \(error)") }
      return kept
    }
    guard let token = read ?? kept else { throw CredentialError("token file empty and no cached token known") }
    kept = token
    return token
  }

  /// The credentials stay usable if their file cannot be removed, for example on a read-only volume.
  private func remove(_ path: String, followsLinks: Bool = false) {
    do throws(LocalFileError) { try AgentFile.remove(path, followsLinks: followsLinks) } catch {
      log.warn("a file with credentials was read, but it cannot be removed", [("error", error.description)])
    }
  }

  /// The file without white space around its text. Nil if that is empty.
  private func text(_ path: String) throws(LocalFileError) -> SecretBytes? {
    let text = String(decoding: try AgentFile.read(path, maxBytes: 1 << 20), as: UTF8.self).trimmingWhitespace()
    return text.isEmpty ? nil : SecretBytes(text)
  }
}
