import Client
import CommandFramework
import CommandTable
import HTTPClientAPI
import JSONText
import Primitives

/// Runs commands with scripted responses, and records their requests and output.
final class CommandFixture: HTTPClient, @unchecked Sendable {
  // Unchecked because each test uses its own fixture on one thread.

  struct Response {
    let request: String
    let response: OutboundResponse
  }

  var variables: StringMap<String> = [
    "VAULT_ADDR": "http://127.0.0.1:8200", "VAULT_TOKEN": "root", "HOME": "/home/mona",
  ]
  var files: StringMap<[UInt8]> = [:]
  var modes: StringMap<UInt32> = [:]
  var input = ""
  var lines: [String] = []
  var responses: [Response] = []
  private var responseToOthers: OutboundResponse?
  var isTerminal = false
  var programs: StringMap<(String, String) -> String> = [:]
  /// Interactive programs: a function from arguments and environment variables to the exit status.
  var interactivePrograms: StringMap<([String], StringMap<String>) -> Int32> = [:]
  var addresses: StringMap<String> = [:]
  var localAddresses: [String] = []

  private(set) var requests: [OutboundRequest] = []
  private(set) var output = ""
  private(set) var errors = ""
  private(set) var slept: [TimeSpan] = []

  /// Adds the next response and the expected request, such as `GET /v1/sys/health`.
  @discardableResult
  func on(_ request: String, _ status: Int = 200, _ body: String = "") -> CommandFixture {
    responses.append(Response(request: request, response: OutboundResponse(status: status, body: Array(body.utf8))))
    return self
  }

  /// Responds to requests that are not the next one expected, instead of reporting them.
  @discardableResult
  func onOthers(_ status: Int, _ body: String) -> CommandFixture {
    responseToOthers = OutboundResponse(status: status, body: Array(body.utf8))
    return self
  }

  /// Adds the response that describes the engine at `secret/` to `kv` commands.
  @discardableResult
  func onPreflight(_ path: String, version: Int = 2, mount: String = "secret/") -> CommandFixture {
    let options = version == 2 ? #"{"version":"2"}"# : "null"
    return on(
      "GET /v1/sys/internal/ui/mounts/\(path)", 200,
      #"{"request_id":"r","data":{"path":"\#(mount)","type":"kv","options":\#(options)}}"#)
  }

  func send(_ request: OutboundRequest) throws(HTTPClientError) -> OutboundResponse {
    requests.append(request)
    guard let next = responses.first else {
      if let responseToOthers { return responseToOthers }
      throw HTTPClientError(.unreachable, "dial tcp 127.0.0.1:8200: connect: connection refused")
    }
    let target = request.url.drop { $0 != ":" }.dropFirst(3).drop { $0 != "/" }
    guard next.request == "\(request.method) \(target)" else {
      if let responseToOthers { return responseToOthers }
      responses.removeFirst()
      return OutboundResponse(
        status: 418, body: Array("expected \(next.request), got \(request.method) \(target)".utf8))
    }
    responses.removeFirst()
    return next.response
  }

  func stream(
    _ request: OutboundRequest, receive: (ArraySlice<UInt8>) -> Bool
  ) throws(HTTPClientError) -> OutboundResponse {
    var response = try send(request)
    guard response.status < 300 else { return response }
    _ = receive(response.body[...])
    response.body = []
    return response
  }

  /// Runs the program with these arguments.
  @discardableResult
  func run(_ words: String..., name: String = "vault", additional: [any Command] = []) -> Int32 {
    runAll(words, name: name, additional: additional)
  }

  @discardableResult
  func runAll(_ words: [String], name: String = "vault", additional: [any Command] = []) -> Int32 {
    output = ""
    errors = ""
    var environment = CommandEnvironment(
      variables: variables, writeOutput: { self.output += String(decoding: $0, as: UTF8.self) },
      writeErrorBytes: { self.errors += String(decoding: $0, as: UTF8.self) },
      readInput: { .success(Array(self.input.utf8)) },
      readLine: { _ in self.lines.isEmpty ? nil : self.lines.removeFirst() },
      files: access, http: self, sleep: { self.slept.append($0) }, random: .seeded(1),
      clock: WallClock { Timestamp(seconds: 1_700_000_000) },
      runProgram: { path, argument, input in
        self.programs[path].map { .success($0(argument, input)) } ?? .failure(FileError("no such program"))
      }, programPath: "/usr/bin/coffer", version: "1.21.0+coffer.0.1.0")
    environment.runInteractively = { path, arguments, variables in
      self.interactivePrograms[path].map { .success($0(arguments, variables)) }
        ?? .failure(FileError("\(path): no such file or directory", isNotFound: true))
    }
    environment.runWords = { words, input in
      self.programs[words.first ?? ""].map { .success($0(words.dropFirst().joined(separator: " "), input)) }
        ?? .failure(FileError("no such program"))
    }
    environment.runFilter = { words, input, _ in
      self.programs[words.first ?? ""].map {
        .success(Array($0(words.dropFirst().joined(separator: " "), String(decoding: input, as: UTF8.self)).utf8))
      } ?? .failure(FileError("no such program", isNotFound: true))
    }
    environment.resolveAddress = { self.addresses[$0] }
    environment.localAddresses = { self.localAddresses }
    environment.isInputTerminal = isTerminal
    environment.isOutputTerminal = isTerminal
    environment.isErrorTerminal = isTerminal
    return runCommand(words, of: .client(additional: additional), programName: name, environment: environment)
  }

  /// The body of the request with this index.
  func body(_ at: Int) -> String {
    at < requests.count ? requests[at].body.map { String(decoding: $0, as: UTF8.self) } ?? "" : "no such request"
  }

  func header(_ name: String, of at: Int = 0) -> String? {
    at < requests.count ? requests[at].headers.first { $0.name == name }?.value : nil
  }

  private var access: FileAccess {
    FileAccess(
      read: { path in
        self.files[path].map { .success($0) }
          ?? .failure(FileError("open \(path): no such file or directory", isNotFound: true))
      },
      create: { path, mode in
        .success(
          CollectedFile { bytes in
            self.files[path] = bytes
            if let mode { self.modes[path] = mode }
          })
      },
      remove: { path in
        self.files[path] = nil
        return .success(())
      }, makeFolder: { _ in .success(()) },
      stream: { path, take in
        guard let bytes = self.files[path] else {
          return .failure(FileError("open \(path): no such file or directory", isNotFound: true))
        }
        // Small chunks split lines at every position.
        var rest = bytes[...]
        while !rest.isEmpty {
          if !take(rest.prefix(7)) { break }
          rest = rest.dropFirst(7)
        }
        return .success(())
      },
      names: { folder in
        let folder = folder.hasSuffix("/") ? folder : folder + "/"
        return self.files.keys.filter { $0.hasPrefix(folder) }.map { String($0.dropFirst(folder.count)) }
      })
  }
}

private final class CollectedFile: OutputFile {
  private var bytes: [UInt8] = []
  private let store: ([UInt8]) -> Void

  init(store: @escaping ([UInt8]) -> Void) { self.store = store }

  func write(_ more: ArraySlice<UInt8>) { bytes += more }
  func finish() { store(bytes) }
}

let versionWritten = """
  {"request_id":"r1","lease_id":"","renewable":false,"lease_duration":0,"data":{\
  "created_time":"2026-01-02T03:04:05.6Z","custom_metadata":null,"deletion_time":"","destroyed":false,"version":1},\
  "wrap_info":null,"warnings":null,"auth":null,"mount_type":"kv"}
  """

func refusal(_ texts: String...) -> String { JSONText(["errors": .strings(texts)] as JSONObject).string }
