import AutoAuth
import EngineFixture
import FolderFixture
import Primitives
import SecretMemory
import ServerLogging
import Testing

@testable import Agent

@Suite struct CredentialReaderTests {
  private let folder = TemporaryFolder()
  private let log = LogSink.silent.logger("test")

  private func reader(_ source: CredentialSource, _ server: ScriptedServer = ScriptedServer([:])) throws
    -> CredentialFileReader
  {
    CredentialFileReader(source, server: try server.access, log: log)
  }

  private func appRole(removes: Bool = true, wrappingPath: String? = nil) -> CredentialSource {
    .appRole(
      roleIDFile: folder["role"], secretIDFile: folder["secret"], removesSecretID: removes, wrappingPath: wrappingPath)
  }

  private func message(_ reader: CredentialFileReader) -> String {
    do throws(CredentialError) {
      _ = try reader.read()
      return ""
    } catch { return error.description }
  }

  @Test func theSecretIDIsReadOnceAndKept() throws {
    folder.write("role", "r\n")
    folder.write("secret", "\n s \n\n")
    let reader = try reader(appRole())
    let expected = LoginMaterial.credentials(.appRole(roleID: "r", secretID: SecretBytes("s")))
    #expect(try reader.read() == expected)
    #expect(folder.read("secret") == nil)
    #expect(try reader.read() == expected)
  }

  @Test func saysWhatIsMissing() throws {
    #expect(message(try reader(appRole())) == "no known role ID")
    folder.write("role", "r")
    #expect(message(try reader(appRole())).hasPrefix("no known secret ID"))
    folder.write("secret", "")
    #expect(message(try reader(appRole())) == "secret ID file empty and no cached secret ID known")
    let jwt = CredentialSource.jwt(role: "r", file: CredentialFile(path: folder["jwt"]))
    #expect(message(try reader(jwt)) == "latest known jwt is empty, cannot authenticate")
    #expect(
      message(try reader(.tokenFile(folder["token"]))).hasPrefix("error reading token file and no cached token known"))
  }

  @Test func aWrappedSecretIDMustComeFromItsPath() throws {
    folder.write("role", "r")
    folder.write("secret", "wrapping-token")
    let server = ScriptedServer([
      "PUT /v1/sys/wrapping/lookup": { _ in .json(#"{"data":{"creation_path":"sys/wrapping/wrap"}}"#) },
      "PUT /v1/sys/wrapping/unwrap": { _ in .json(#"{"data":{"secret_id":"s"}}"#) },
    ])
    let source = appRole(wrappingPath: "auth/approle/role/shop/secret-id")
    #expect(message(try reader(source, server)).hasPrefix("unable to validate wrapping token creation path"))
    #expect(folder.read("secret") != nil)
    #expect(server.count("PUT /v1/sys/wrapping/unwrap") == 0)
    server["PUT /v1/sys/wrapping/lookup"] = { _ in
      .json(#"{"data":{"creation_path":"auth/approle/role/shop/secret-id"}}"#)
    }
    #expect(
      try reader(source, server).read() == .credentials(.appRole(roleID: "r", secretID: SecretBytes("s"))))
  }

  @Test func noticesNewCredentials() throws {
    folder.write("jwt", "first")
    let source = CredentialSource.jwt(role: "r", file: CredentialFile(path: folder["jwt"], isRemoved: false))
    let reader = try reader(source)
    _ = try reader.read()
    #expect(!reader.hasNewCredentials())
    folder.write("jwt", "second one")
    #expect(reader.hasNewCredentials())
  }
}
