import CertificateFixture
import FolderFixture
import Glibc
import Primitives
import SecretMemory
import Testing
import TimeFixture

@testable import GRPC

extension Deadline {
  static var hangLimit: Deadline { Deadline(after: .hangLimit) }
}

/// A self-signed certificate with its key, as go-plugin makes them.
struct GRPCIdentity {
  static let client: GRPCIdentity = GRPCIdentity(curve: "P-256")
  static let server: GRPCIdentity = GRPCIdentity(curve: "P-521")
  /// Has the same names as the others.
  static let other: GRPCIdentity = GRPCIdentity(curve: "P-256")

  let pem: SecretBytes
  let der: [UInt8]

  /// Empty if `openssl` fails, so that `trusting` throws.
  private init(curve: String) {
    let folder = CertificateFolder()
    let certificate = try? folder.issue(
      "own", "/CN=localhost", ["basicConstraints=critical,CA:true", "subjectAltName=DNS:localhost"],
      key: "ec -pkeyopt ec_paramgen_curve:\(curve)")
    let text = certificate ?? ""
    pem = SecretBytes(copying: ((try? folder.bytes("own.key")) ?? []) + text.utf8)
    der = (try? Base64.decode(text.split(separator: "\n").dropFirst().dropLast().joined())) ?? []
  }

  func trusting(_ peer: GRPCIdentity) throws -> GRPCCredentials {
    try GRPCCredentials(certificateAndKey: pem, peerCertificate: peer.der)
  }
}

/// A server whose methods are `/echo`, `/fail`, `/large` and `/hang`. The last one waits until `release`.
final class GRPCTestServer: Sendable {
  private let folder: TemporaryFolder = TemporaryFolder()
  private let isReleased: ConditionLocked<Bool> = ConditionLocked(false)
  private let started: Locked<Int> = Locked(0)
  let server: GRPCServer

  var path: String { folder["socket"] }
  /// How many handlers have started.
  var calls: Int { started.withLock { $0 } }

  init(_ configure: (inout GRPCLimits) -> Void = { _ in }) throws {
    var limits = GRPCLimits()
    limits.handshakeTimeout = .hangLimit
    configure(&limits)
    server = try GRPCServer(unixPath: folder["socket"], limits: limits)
    try server.serve(credentials: try GRPCIdentity.server.trusting(.client)) {
      [isReleased, started] method, request throws(GRPCStatus) in
      started.withLock { $0 += 1 }
      switch method {
      case "/fail": throw GRPCStatus(.notFound, String(decoding: request, as: UTF8.self))
      case "/large": return [UInt8](repeating: 7, count: 4 << 20)
      case "/hang": _ = isReleased.wait(atMost: .hangLimit) { $0 ? true : nil }
      default: break
      }
      return request
    }
  }

  deinit { release() }

  func release() { isReleased.update { $0 = true } }

  func connect(_ configure: (inout GRPCLimits) -> Void = { _ in }) throws -> GRPCClient {
    var limits = GRPCLimits()
    configure(&limits)
    return try GRPCClient(
      try UnixSocket.connect(to: path, process: getpid(), until: .hangLimit),
      credentials: try GRPCIdentity.client.trusting(.server), limits: limits, until: .hangLimit)
  }
}

/// A call on a thread of its own.
struct BackgroundCall {
  private let outcome: GRPCCallState.Outcome = GRPCCallState.Outcome(nil)

  init(_ client: GRPCClient, _ method: String, _ request: [UInt8] = []) {
    BackgroundThread { [outcome] in
      let result = Result { () throws(GRPCError) in try client.call(method, request, until: .hangLimit) }
      outcome.update { $0 = result }
    }?.detach()
  }

  var result: Result<[UInt8], GRPCError>? { outcome.wait(atMost: .hangLimit) { $0 } }
}

/// Frames of HTTP/2, for peers that nghttp2 cannot play.
enum RawFrames {
  static let preface: [UInt8] = Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8)
  static let settings: [UInt8] = frame(4, on: 0, [])
  static let responseHeaders: [(String, String)] = [(":status", "200"), ("content-type", "application/grpc")]

  static func number(_ value: Int) -> [UInt8] { withUnsafeBytes(of: UInt32(value).bigEndian) { Array($0) } }

  static func frame(_ type: UInt8, flags: UInt8 = 0, on id: Int, _ payload: [UInt8]) -> [UInt8] {
    Array(number(payload.count).dropFirst()) + [type, flags] + number(id) + payload
  }

  /// Names and values must be shorter than 127 bytes.
  static func headers(_ fields: [(String, String)], on id: Int = 1, ends: Bool = false) -> [UInt8] {
    var block: [UInt8] = []
    for (name, value) in fields {
      block.append(0)
      for text in [name, value] { block += [UInt8(text.utf8.count)] + text.utf8 }
    }
    return frame(1, flags: ends ? 5 : 4, on: id, block)
  }

  static func message(_ bytes: [UInt8]) -> [UInt8] { [0] + number(bytes.count) + bytes }

  static func request(_ method: String, on id: Int = 1, data: [UInt8] = message([])) -> [UInt8] {
    headers([(":method", "POST"), (":scheme", "https"), (":path", method), (":authority", "localhost")], on: id)
      + frame(0, flags: 1, on: id, data)
  }

  static func response(on id: Int = 1, data: [UInt8], trailers: [(String, String)] = [("grpc-status", "0")]) -> [UInt8]
  {
    headers(responseHeaders, on: id) + frame(0, on: id, data) + headers(trailers, on: id, ends: true)
  }
}

/// The other end of a connection, with the right certificate. It sends any bytes, and reads only when it is told to.
final class RawPeer {
  let socket: Descriptor
  private let channel: TLSChannel

  init(_ socket: Descriptor, isServer: Bool = false) throws {
    self.socket = socket
    let credentials = try isServer ? GRPCIdentity.server.trusting(.client) : GRPCIdentity.client.trusting(.server)
    channel = try TLSChannel(socket, credentials: credentials, isServer: isServer)
    while try channel.flush(), !channel.isEstablished {
      try #require(Deadline.hangLimit.wait(for: POLLIN, on: socket.number))
      try channel.receive { _ in }
    }
    try send(isServer ? RawFrames.settings : RawFrames.preface + RawFrames.settings)
  }

  /// A client, and its server.
  static func pair(limits: GRPCLimits = GRPCLimits()) throws -> (GRPCClient, RawPeer) {
    var ends: [Int32] = [-1, -1]
    socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends)
    let (near, credentials) = (try Descriptor(ends[0]), try GRPCIdentity.client.trusting(.server))
    let client = Locked<GRPCClient?>(nil)
    let thread = BackgroundThread {
      let made = try? GRPCClient(near, credentials: credentials, limits: limits, until: .hangLimit)
      client.withLock { $0 = made }
    }
    let peer = try RawPeer(try Descriptor(ends[1]), isServer: true)
    thread?.join()
    return (try #require(client.withLock { $0.take() }), peer)
  }

  func send(_ bytes: [UInt8]) throws {
    try channel.write(bytes)
    while try !channel.flush() { try #require(Deadline.hangLimit.wait(for: POLLOUT, on: socket.number)) }
  }

  /// Reads until these bytes have arrived.
  func expect(_ bytes: [UInt8]) throws {
    var received: [UInt8] = []
    while !received.indices.contains(where: { received[$0...].starts(with: bytes) }) {
      try #require(Deadline.hangLimit.wait(for: POLLIN, on: socket.number))
      try channel.receive { received += $0 }
    }
  }
}

extension Descriptor {
  /// Waits, without reading, until the other side has closed the socket.
  func isClosedEventually() -> Bool { Deadline.hangLimit.wait(for: POLLHUP, on: number) }
}
