internal import ClusterTransport
internal import Consensus
internal import Gateway
internal import HTTPClientAPI
internal import HTTPServer
internal import Kernel
internal import Primitives

/// Bodies that are too large for memory, on their way from a standby to the leader. The standby sends such a body in
/// pieces, and then the request with the name of the upload.
final class ForwardedUploads: Sendable {
  static let path = "/upload"
  fileprivate static let nameField = "coffer-peer-upload"
  /// Where a piece begins. In the request itself, where the body ends.
  fileprivate static let offsetField = "coffer-peer-upload-offset"
  private static let limit = 16
  private static let idleTimeout: UInt64 = 60_000_000_000

  private let spool: SpoolFolder
  private let files = Locked<StringMap<(file: SpoolFile, used: UInt64)>>([:])

  init(spool: SpoolFolder) { self.spool = spool }

  func receive(_ piece: HTTPRequest) -> HTTPResponse {
    guard let name = piece.headers[Self.nameField] else { return HTTPResponse(status: 400) }
    let isFirst = piece.headers[Self.offsetField] == "0" && files.withLock { $0.count < Self.limit }
    guard let file = isFirst ? SpoolFile(in: spool) : take(piece) else { return HTTPResponse(status: 409) }
    file.append(piece.body[...])
    files.withLock { $0[name] = (file, WallClock.monotonicNanoseconds()) }
    return HTTPResponse(status: 204)
  }

  /// The request with its body. Nil if it names an upload that is not complete.
  func complete(_ request: HTTPRequest) -> HTTPRequest? {
    guard request.headers[Self.nameField] != nil else { return request }
    return take(request).map { request.with(spooledBody: $0) }
  }

  private func take(_ request: HTTPRequest) -> SpoolFile? {
    let file = files.withLock { $0.removeValue(forKey: request.headers[Self.nameField] ?? "") }?.file
    return file.flatMap { String($0.count) == request.headers[Self.offsetField] ? $0 : nil }
  }

  /// Deletes the uploads of standbys that have failed.
  func removeAbandoned() {
    for (name, upload) in files.withLock({ $0 }) where upload.used + Self.idleTimeout < WallClock.monotonicNanoseconds()
    {
      _ = files.withLock { $0.removeValue(forKey: name) }
    }
  }
}

extension ClusterNode {
  private struct Refused: Error {}

  /// Sends the body of a request ahead, and names it in `outbound`.
  /// - Returns: nil if the request can follow.
  func upload(
    _ request: HTTPRequest, for outbound: inout OutboundRequest, to leader: Consensus.Member, _ links: Links
  ) -> ForwardingOutcome? {
    guard let file = request.spooledBody else { return nil }
    let name = random.uuid()
    var offset = 0
    func fields() -> [(name: String, value: String)] {
      [(ForwardedUploads.nameField, name), (ForwardedUploads.offsetField, String(offset))]
    }
    do {
      try file.read { bytes in
        var piece = PeerNetwork.request("POST", ForwardedUploads.path, to: leader, links.identity)
        piece.headers = fields()
        piece.body = Array(bytes)
        piece.isObsolete = outbound.isObsolete
        guard (try? http.send(piece))?.status == 204 else { throw Refused() }
        offset += bytes.count
      }
      outbound.headers += fields()
      // The restore takes time in proportion to the size.
      outbound.limits.total = SpoolFolder.timeLimit(.hours(1), forBytes: file.count)
      return nil
    } catch is Refused {
      return .repeatable
    } catch {
      return .response(.error((error as? SpoolError)?.isFull == true ? 507 : 500, "\(error)"))
    }
  }
}
