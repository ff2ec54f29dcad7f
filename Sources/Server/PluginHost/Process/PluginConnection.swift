internal import Cryptography
internal import GRPC
internal import PluginAPI
internal import PluginPrograms
internal import Primitives
internal import Protobuf
internal import SecretMemory
internal import X509

/// One run of a plugin's program, with the connection to it and the socket for its calls back.
final class PluginConnection: Sendable {
  typealias Callbacks = @Sendable (_ method: String, _ request: [UInt8]) throws(GRPCStatus) -> [UInt8]

  /// Who learns what the process does.
  struct Watcher: Sendable {
    /// Gets the process before the handshake, so that a start that hangs can be ended.
    var launched: @Sendable (RunningProgram) -> Void = { _ in }
    var exited: @Sendable (_ how: String) -> Void = { _ in }
    var log: @Sendable (_ line: String) -> Void = { _ in }
  }

  /// For the handshake, and for the calls of a start that the SDK responds to itself.
  static let startLimit: TimeSpan = .seconds(20)
  /// By this number, `Setup` names the socket for calls back.
  static let brokerID: Int64 = 1
  private static let stopLimit: TimeSpan = .seconds(1)

  let entry: PluginEntry
  private let folder: PrivateFolder
  private let program: RunningProgram
  private let client: GRPCClient
  private let server: GRPCServer?
  /// They stay open while the program runs.
  private let streams: [GRPCStream]

  /// Starts the program and connects to it. After an error, no process remains.
  /// - Parameter callbacks: nil for a plugin that makes no calls back.
  init(_ entry: PluginEntry, _ host: ProgramHost, watcher: Watcher, callbacks: Callbacks?) throws(PluginFailure) {
    try PluginEnvironment.check(entry)
    self.entry = entry
    let end = Deadline(after: Self.startLimit)
    let own = try Self.step("the server cannot make a certificate") {
      try SelfSignedCertificate(name: "localhost", validityDays: 36500, isAlsoClient: true, random: host.random)
    }
    let certificate = PEM.encode("CERTIFICATE", own.der)
    let folder = try Self.prepare { try host.programs.makeFolder() }
    // The socket is made before the program can take its name.
    let callbackSocket = folder.path + "/host"
    let server = try Self.step("the server cannot listen") {
      try callbacks.map { _ in try GRPCServer(unixPath: callbackSocket) }
    }
    let variables = PluginEnvironment.variables(
      of: entry, folder: folder.path, certificate: certificate, serverVersion: host.serverVersion)
    let program = try Self.prepare {
      try host.programs.start(
        command: entry.command, sha256: entry.sha256, arguments: entry.arguments, variables: variables, in: folder,
        log: watcher.log, onExit: watcher.exited)
    }
    watcher.launched(program)
    do throws(PluginFailure) {
      let line = try Self.step("it did not start as a plugin of the type \(entry.type.rawValue)") {
        try program.firstLine(until: end)
      }
      let handshake = try Handshake(line, folder: folder.path)
      // The file can have been overwritten in place between its hashing and its execution.
      try Self.prepare { try program.verifyUnchanged() }
      (client, streams) = try Self.step("the server cannot connect to it") {
        let identity = own.key.withBytes { SecretBytes(copying: Array(certificate.utf8) + $0) }
        let credentials = try GRPCCredentials(certificateAndKey: identity, peerCertificate: handshake.certificate)
        let client = try GRPCClient(
          unixPath: handshake.socket, credentials: credentials, peerProcess: program.id, until: end)
        var streams = [try Self.drainOutput(of: client)]
        if let server, let callbacks {
          try server.serve(credentials: credentials, handler: callbacks)
          streams.append(try Self.announce(callbackSocket, to: client))
        }
        return (client, streams)
      }
    } catch {
      program.kill()
      server?.close()
      throw error
    }
    self.folder = folder
    self.program = program
    self.server = server
  }

  deinit { kill() }

  /// Runs a step whose error is in the server's own words.
  private static func prepare<R>(_ body: () throws -> R) throws(PluginFailure) -> R {
    do { return try body() } catch { throw PluginFailure("\(error)") }
  }

  /// Runs a step of the start whose error can contain what the program has said.
  static func step<R>(_ reason: String, _ body: () throws -> R) throws(PluginFailure) -> R {
    do { return try body() } catch { throw error as? PluginFailure ?? PluginFailure(reason, detail: "\(error)") }
  }

  /// The SDK sends what a plugin prints through this stream, and blocks the plugin if nobody reads it. Its log and its
  /// crashes go to the real standard error.
  private static func drainOutput(of client: GRPCClient) throws(GRPCError) -> GRPCStream {
    let stream = try client.openStream("/plugin.GRPCStdio/StreamStdio") { _ in }
    try stream.send([])
    stream.finish()
    return stream
  }

  private static func announce(_ socket: String, to client: GRPCClient) throws(GRPCError) -> GRPCStream {
    let stream = try client.openStream("/plugin.GRPCBroker/StartStream") { _ in }
    let address = ProtobufWriter {
      $0.int(1, brokerID)
      $0.text(2, "unix")
      $0.text(3, socket)
    }
    try stream.send(address.encoded)
    return stream
  }

  // MARK: Calls

  var isOpen: Bool { client.isOpen }

  /// See `RunningProgram.replacedPath`.
  func replacedPath(isThorough: Bool) -> String? { program.replacedPath(isThorough: isThorough) }

  func call(
    _ method: String, _ request: ProtobufWriter = ProtobufWriter(), atMost limit: TimeSpan = startLimit,
    ifSlow: (after: TimeSpan, run: () -> Void)? = nil
  ) throws(GRPCError) -> [UInt8] {
    // Most plugins can serve several mounts, and want to know which one is meant. Here each process has one.
    try client.call(
      method, request.encoded, headers: [("multiplex_id", "1")], until: Deadline(after: limit), ifSlow: ifSlow)
  }

  /// The version that the program reports. Empty if it has none.
  func reportedVersion() -> String {
    (try? ProtobufMessage(call("/logical.PluginVersion/Version")))?.text(1) ?? ""
  }

  /// Whether the process reacts at all. The SDK responds to this itself, so it reaches none of the plugin's code.
  func isAlive(within limit: TimeSpan) -> Bool {
    do throws(GRPCError) { _ = try call("/grpc.health.v1.Health/Check", atMost: limit) } catch {
      return error != .timeout
    }
    return true
  }

  // MARK: Ending

  /// Lets the plugin close its own connections first, and takes at most a few seconds.
  func stop() {
    let cleanup = entry.type == .database ? "/dbplugin.v5.Database/Close" : "/pb.Backend/Cleanup"
    for method in [cleanup, "/plugin.GRPCController/Shutdown"] { _ = try? call(method, atMost: Self.stopLimit) }
    kill()
  }

  func kill() {
    program.kill()
    client.close()
    server?.close()
    _ = program.waitForExit(until: Deadline(after: Self.stopLimit))
    folder.remove()
  }
}
