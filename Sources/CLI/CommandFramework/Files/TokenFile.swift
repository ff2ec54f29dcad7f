internal import HCL
internal import JSONText
internal import Primitives

/// Stores the token of the last login in `~/.vault-token`, or with the token helper that `~/.vault` configures.
/// Called as `bao`, the program looks for the helper in `~/.bao`, and `BAO_TOKEN_PATH` names another file.
package struct TokenFile {
  private let environment: CommandEnvironment

  package init(_ environment: CommandEnvironment) { self.environment = environment }

  /// Nil if no token is stored.
  package func token() throws(CommandFailure) -> String? {
    if let helper = try helper() {
      switch environment.runProgram(helper, "get", "") {
      case .success(let output): return Self.trimmed(output)
      case .failure(let error): throw .remote("failed to get token from token helper: \(error)")
      }
    }
    switch environment.files.read(path) {
    case .success(let bytes): return Self.trimmed(String(decoding: bytes.withoutByteOrderMark, as: UTF8.self))
    case .failure(let error):
      // Without a home folder, there is no stored token. The server then reports that the token is missing.
      if error.isNotFound || environment.variables["HOME"]?.isEmpty != false { return nil }
      throw .local("error reading token: \(error)")
    }
  }

  package func store(_ token: String) throws(CommandFailure) {
    if let helper = try helper() {
      if case .failure(let error) = environment.runProgram(helper, "store", token) {
        throw .remote("Error storing token: \(error)")
      }
    } else if case .failure(let error) = environment.files.write(path, Array(token.utf8), 0o600) {
      throw .remote("Error storing token: \(error)")
    }
  }

  package func erase() throws(CommandFailure) {
    if let helper = try helper() {
      if case .failure(let error) = environment.runProgram(helper, "erase", "") {
        throw .remote("Error erasing token: \(error)")
      }
    } else if case .failure(let error) = environment.files.remove(path) {
      throw .remote("Error erasing token: \(error)")
    }
  }

  /// Other names ignore `VAULT_TOKEN_PATH`: scripts use it for files that a login must not overwrite.
  package var path: String {
    let chosen = environment.openBao.areRead ? environment.variables["VAULT_TOKEN_PATH"] ?? "" : ""
    return environment.expanded(chosen.isEmpty ? "~/.vault-token" : chosen)
  }

  private func helper() throws(CommandFailure) -> String? {
    let usual = environment.openBao.areRead ? "~/.bao" : "~/.vault"
    let path = environment.variables["VAULT_CONFIG_PATH"].flatMap { $0.isEmpty ? nil : $0 } ?? usual
    guard case .success(let bytes) = environment.files.read(environment.expanded(path)) else { return nil }
    guard let name = try tokenHelper(in: bytes, path), !name.isEmpty else { return nil }
    return environment.expanded(name)
  }

  private func tokenHelper(in bytes: [UInt8], _ path: String) throws(CommandFailure) -> String? {
    do {
      let settings = try HCLParser.parse(TextFile.hcl(bytes))
      if let unknown = settings.unknownKeys(known: ["token_helper"]).first {
        throw HCLError(message: "invalid key \"\(unknown.key)\" on line \(unknown.line)")
      }
      return try settings.string("token_helper")
    } catch {
      throw .local("Error loading config file at \(path): \(error)")
    }
  }

  private static func trimmed(_ text: String) -> String? {
    let token = text.trimmingWhitespace()
    return token.isEmpty ? nil : token
  }
}
