internal import COpenSSL
internal import Cryptography
internal import DNSClient
internal import Primitives
internal import X509

extension ChallengeValidator {
  /// The extension with the hash of the key authorization (RFC 8737, section 6.1).
  static let proofExtension = "1.3.6.1.5.5.7.1.31"

  /// tls-alpn-01 (RFC 8737): a certificate with the hash of the key authorization, on port 443.
  func checkTLS(_ identifier: ACMEIdentifier, _ authorization: String) throws(ACMEProblem) {
    var failure = ACMEProblem(.connection, "cannot connect to \(identifier.value)")
    for address in try addresses(of: identifier.value).prefix(4) {
      guard let peer = SocketAddress(address: address, port: 443) else { continue }
      let der: [UInt8]
      do throws(ACMEProblem) { der = try TLSProbe.certificate(of: identifier.value, at: peer) } catch {
        failure = error
        continue
      }
      return try Self.checkProof(der, identifier, authorization)
    }
    throw failure
  }

  static func checkProof(
    _ der: [UInt8], _ identifier: ACMEIdentifier, _ authorization: String
  ) throws(ACMEProblem) {
    guard let certificate = try? Certificate(der: der) else {
      throw ACMEProblem(.unauthorized, "the certificate of \(identifier.value) is malformed")
    }
    var expected = AlternativeNames()
    expected.dnsNames = certificate.alternativeNames.dnsNames
    guard certificate.alternativeNames == expected,
      certificate.alternativeNames.dnsNames.map({ $0.lowercased() }) == [identifier.value]
    else { throw ACMEProblem(.unauthorized, "the certificate must be for \(identifier.value) and nothing else") }
    let digest = DER.octets(HashFunction.sha256.digest(of: Array(authorization.utf8)))
    guard
      certificate.extensions.contains(where: {
        $0.type == Self.proofExtension && $0.isCritical && $0.value == digest
      })
    else { throw ACMEProblem(.unauthorized, "the certificate does not have the expected proof") }
  }
}

/// A TLS client that only wants to see the server's certificate.
enum TLSProbe {
  private static let protocolName = "acme-tls/1"

  /// The certificate in DER. It is not verified.
  /// - Parameter name: the host's name, which the server gets.
  static func certificate(
    of name: String, at peer: SocketAddress, within limit: TimeSpan = .seconds(10)
  ) throws(ACMEProblem) -> [UInt8] {
    let socket: TimedSocket
    do throws(TimedSocket.Failure) { socket = try TimedSocket(.stream, to: peer, within: limit) } catch {
      throw ACMEProblem(.connection, "cannot connect to \(name) on port \(peer.port): \(error)")
    }
    defer { ERR_clear_error() }
    guard let context = SSL_CTX_new(TLS_client_method()) else { throw noMemory }
    defer { SSL_CTX_free(context) }
    guard let connection = SSL_new(context) else { throw noMemory }
    defer { SSL_free(connection) }
    let protocols = [UInt8(protocolName.utf8.count)] + Array(protocolName.utf8)
    var host = Array(name.utf8CString)
    let hasName = host.withUnsafeMutableBytes {
      SSL_ctrl(connection, SSL_CTRL_SET_TLSEXT_HOSTNAME, Int(TLSEXT_NAMETYPE_host_name), $0.baseAddress)
    }
    guard SSL_set_alpn_protos(connection, protocols, UInt32(protocols.count)) == 0, hasName == 1,
      SSL_set_fd(connection, socket.descriptor) == 1
    else { throw noMemory }
    try connect(connection, socket, name)

    var chosen: UnsafePointer<UInt8>?
    var count: UInt32 = 0
    SSL_get0_alpn_selected(connection, &chosen, &count)
    let selected = UnsafeBufferPointer(start: chosen, count: Int(count))
    guard selected.elementsEqual(protocolName.utf8) else {
      throw ACMEProblem(.unauthorized, "\(name) does not support the protocol \(protocolName)")
    }
    guard let certificate = SSL_get1_peer_certificate(connection) else {
      throw ACMEProblem(.tls, "\(name) has no certificate")
    }
    defer { X509_free(certificate) }
    guard let der = DER.encode({ i2d_X509(certificate, $0) }) else { throw noMemory }
    return der
  }

  private static let noMemory = ACMEProblem(.serverInternal, "no memory for a TLS connection")

  private static func connect(
    _ connection: OpaquePointer, _ socket: TimedSocket, _ name: String
  ) throws(ACMEProblem) {
    while true {
      ERR_clear_error()
      let result = SSL_connect(connection)
      if result == 1 { return }
      do throws(TimedSocket.Failure) {
        switch SSL_get_error(connection, result) {
        case SSL_ERROR_WANT_READ: try socket.waitUntilReadable()
        case SSL_ERROR_WANT_WRITE: try socket.waitUntilWritable()
        default: throw .unreachable
        }
      } catch {
        throw ACMEProblem(.tls, "the TLS handshake with \(name) has failed: \(error)")
      }
    }
  }
}
