internal import Cryptography
internal import DNSClient
internal import Primitives
internal import SocketStream
internal import X509

extension ChallengeValidator {
  /// The extension with the hash of the key authorization (RFC 8737, section 6.1).
  static let acmeIdentifierExtension = "1.3.6.1.5.5.7.1.31"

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
      return try Self.verifyCertificate(der, identifier, authorization)
    }
    throw failure
  }

  static func verifyCertificate(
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
        $0.type == Self.acmeIdentifierExtension && $0.isCritical && $0.value == digest
      })
    else { throw ACMEProblem(.unauthorized, "the certificate does not have the expected proof") }
  }
}

/// A TLS client that only wants to see the server's certificate.
enum TLSProbe {
  private static let protocolName = "acme-tls/1"
  private static let context: TLSClientContext? = {
    var settings = TLSClientSettings()
    settings.skipsVerification = true
    settings.applicationProtocol = protocolName
    return try? TLSClientContext(settings)
  }()

  /// The certificate in DER. It is not verified.
  /// - Parameter name: the host's name, which the server gets.
  static func certificate(
    of name: String, at peer: SocketAddress, within limit: TimeSpan = .seconds(10)
  ) throws(ACMEProblem) -> [UInt8] {
    guard let context else { throw ACMEProblem(.serverInternal, "no memory for a TLS connection") }
    let end = Deadline(after: limit)
    let stream: SocketStream
    do throws(SocketError) { stream = try SocketStream(.stream, to: peer.system, host: name, until: end) } catch {
      throw ACMEProblem(.connection, "cannot connect to \(name) on port \(peer.port): \(reason(error))")
    }
    do throws(SocketError) { try stream.startTLS(context, until: end) } catch {
      throw ACMEProblem(.tls, "the TLS handshake with \(name) has failed: \(reason(error))")
    }
    guard stream.applicationProtocol == protocolName else {
      throw ACMEProblem(.unauthorized, "\(name) does not support the protocol \(protocolName)")
    }
    let der = stream.serverCertificate
    if der.isEmpty { throw ACMEProblem(.tls, "\(name) has no certificate") }
    return der
  }

  /// Without details, which would tell any client about the server's network.
  private static func reason(_ error: SocketError) -> String { error.kind == .timeout ? "timeout" : "unreachable" }
}
