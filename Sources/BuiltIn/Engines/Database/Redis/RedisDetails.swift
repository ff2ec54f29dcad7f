internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import SocketStream

/// The plugin's settings, read from the fields of a connection.
struct RedisDetails: Sendable {
  let host: String
  let port: UInt16
  let access: OutboundAccess
  let username: String
  let password: SecretBytes
  let usernameTemplate: String
  /// Nil for connections without TLS.
  let tls: TLSClientContext?
  let limits: PoolLimits

  init(_ dependencies: PluginDependencies) throws(DatabaseError) {
    let details = dependencies.details
    host = try Self.required("host", details)
    let port = try details.int("port")
    if port == 0 { throw DatabaseError("port cannot be empty") }
    guard let port = UInt16(exactly: port) else { throw DatabaseError("port must be a number from 1 to 65535") }
    self.port = port
    access = dependencies.access
    username = try Self.required("username", details)
    guard let password = dependencies.secrets["password"], password.count > 0 else {
      throw DatabaseError("password cannot be empty")
    }
    self.password = password
    usernameTemplate = try details.text("username_template")
    limits = try PoolLimits(details)
    guard try details.bool("tls") else {
      tls = nil
      return
    }
    var settings = TLSClientSettings()
    settings.authorities = try Self.required("ca_cert", details)
    settings.skipsVerification = try details.bool("insecure_tls")
    do throws(SocketError) { tls = try TLSClientContext(settings) } catch { throw DatabaseError(error.description) }
  }

  private static func required(_ name: String, _ details: JSONObject) throws(DatabaseError) -> String {
    let text = try details.text(name)
    if text.isEmpty { throw DatabaseError("\(name) cannot be empty") }
    return text
  }
}
