internal import Primitives

/// The first line that a plugin prints: `1|5|unix|PATH|grpc|CERTIFICATE`.
struct Handshake: Equatable {
  let socket: String
  /// In DER.
  let certificate: [UInt8]

  /// - Parameter folder: the plugin's private folder, the only place for its socket.
  init(_ line: String, folder: String) throws(PluginFailure) {
    let parts = line.trimmingWhitespace().utf8.split(separator: UInt8(ascii: "|"), omittingEmptySubsequences: false)
      .map { String(decoding: $0, as: UTF8.self) }
    guard parts.count >= 5, parts[0] == "1" else {
      throw PluginFailure("the program is not a plugin for Vault or OpenBao", detail: "it printed \"\(line)\"")
    }
    guard parts[1] == PluginEnvironment.protocolVersion, parts[4] == "grpc", parts.count >= 6,
      let certificate = try? Base64.decode(parts[5], padded: false), !certificate.isEmpty
    else { throw PluginFailure("it does not speak version 5 of the protocol: it needs the SDK of Vault 1.12 or later") }
    let name = parts[3].utf8.dropFirst(folder.utf8.count + 1)
    guard parts[2] == "unix", parts[3].hasPrefix(folder + "/"), !name.isEmpty,
      !name.contains(where: { $0 == UInt8(ascii: "/") || $0 == 0 })
    else { throw PluginFailure("it names a socket outside its private folder") }
    socket = parts[3]
    self.certificate = certificate
  }
}
