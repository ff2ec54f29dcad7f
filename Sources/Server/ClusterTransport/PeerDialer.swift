internal import Consensus
internal import HTTPServer
internal import Primitives
internal import SecretMemory
internal import SocketStream

/// Opens connections to members. Its calls block the thread.
final class PeerDialer: Sendable {
  struct Failure: Error {
    let cause: String
    /// Nothing listens at the member's address.
    var isGone: Bool = false
  }

  private static let longestHead: Int = 4096

  private let tls: TLSClientContext
  private let timeout: TimeSpan
  private let cache: AddressCache = AddressCache { (name: String) throws(SocketError) in
    guard let target = HostAndPort(name) else { throw SocketError(.usage, "the URL is not valid") }
    do throws(SocketError) { return try NameLookup.addresses(of: target.host, port: target.port ?? "443") } catch {
      let reason = error.kind == .unreachable ? "no such host" : "i/o timeout"
      throw SocketError(error.kind, "dial tcp: lookup \(target.host): \(reason)")
    }
  }

  init(_ identity: NodeIdentity, timeout: TimeSpan) throws(SocketError) {
    var settings = TLSClientSettings()
    settings.certificateAndKey = identity.certificateAndKey
    settings.serverName = NodeIdentity.serverName
    // `dial` compares the whole certificate. Any authority keeps OpenSSL from loading those of the system.
    settings.skipsVerification = true
    settings.authorities = identity.certificatePEM
    tls = try TLSClientContext(settings)
    self.timeout = timeout
  }

  func dial(_ member: Member) throws(Failure) -> UpgradedConnection {
    var isReached = false
    defer { if !isReached { cache.refresh(member.address) } }
    let stream = try connect(to: member)
    let status: Int
    do throws(SocketError) { status = try requestUpgrade(on: stream, of: member) } catch {
      throw Failure(cause: error.description)
    }
    isReached = true
    guard status == 101 else {
      throw Failure(cause: PeerNetwork.refusal(status) ?? "it responds with status \(status)")
    }
    return UpgradedConnection(taking: stream)
  }

  /// The causes have the words of the HTTP client, because the log reports each change of a cause.
  private func connect(to member: Member) throws(Failure) -> SocketStream {
    let addresses: [SystemAddress]
    do throws(SocketError) { addresses = try cache.addresses(of: member.address) } catch {
      throw Failure(cause: error.description, isGone: error.kind == .unreachable)
    }
    var errors: [SocketError] = []
    for address in addresses {
      // TCP would repeat a lost attempt only after a second.
      let end = Deadline(after: TimeSpan(nanoseconds: timeout.nanoseconds / 4))
      do throws(SocketError) { return try SocketStream(.stream, to: address, until: end) } catch {
        errors.append(error)
      }
    }
    // The member may be alive behind an address that is only silent.
    guard let last = errors.last, errors.allSatisfy({ $0.kind == .unreachable }) else {
      throw Failure(cause: "dial tcp \(member.address): i/o timeout")
    }
    throw Failure(cause: "dial tcp \(member.address): connect: \(last.description.lowercased())", isGone: true)
  }

  /// - Returns: the status of the response.
  private func requestUpgrade(on stream: SocketStream, of member: Member) throws(SocketError) -> Int {
    let end = Deadline(after: timeout)
    stream.sendWithoutDelay()
    try stream.startTLS(tls, until: end)
    guard !member.certificate.isEmpty, Base64.encode(stream.serverCertificate) == member.certificate else {
      throw SocketError(.tls, "tls: failed to verify certificate: the server has another key than the pinned one")
    }
    let request =
      "GET \(PeerServer.framesPath) HTTP/1.1\r\nHost: \(NodeIdentity.serverName)\r\n"
      + "Connection: Upgrade\r\nUpgrade: \(PeerServer.framesProtocol)\r\n\r\n"
    try stream.write(Array(request.utf8), until: end)
    let malformed = SocketError(.closed, "malformed HTTP response")
    var head: [UInt8] = []
    while !head.suffix(4).elementsEqual("\r\n\r\n".utf8) {
      guard head.count < Self.longestHead else { throw malformed }
      // Frames can follow at once, and must stay in the stream.
      head += try stream.read(atMost: 1, until: end)
    }
    let code = String(decoding: head.prefix(12), as: UTF8.self).cut(at: " ").after
    guard let status = code.flatMap({ Int($0) }) else { throw malformed }
    return status
  }
}
