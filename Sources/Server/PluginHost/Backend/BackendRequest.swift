internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import Protobuf
internal import SecretMemory

/// A request to a secrets engine or an auth method, with the fields of the SDK's message `Request`.
struct BackendRequest {
  private let operation: String
  private let path: String
  private var data: JSONObject
  private var call: Call?
  private var isOpen: Bool = false
  /// The number and the content of the field with the lease or the login that the request is about.
  var subject: (field: Int, message: ProtobufWriter)?

  /// A client's request.
  init(_ call: Call, operation: String? = nil, isOpen: Bool) throws(EngineError) {
    // A plugin may clean its paths, and would then serve another one than the policies have seen.
    let segments = call.path.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
    guard !segments.dropLast().contains(where: \.isEmpty),
      !segments.contains(where: { $0.elementsEqual(".".utf8) || $0.elementsEqual("..".utf8) })
    else { throw .invalid("relative paths not supported") }
    self.init(operation ?? call.operation.rawValue, path: call.path, data: call.fields)
    self.call = call
    self.isOpen = isOpen
  }

  /// A request that only the server can send, such as `revoke`.
  init(_ operation: String, path: String, data: JSONObject = [:]) {
    self.operation = operation
    self.path = path
    self.data = data
  }

  /// The argument of `HandleRequest` and `HandleExistenceCheck`.
  /// - Parameter client: the request from whose connection this one comes, if it is not a client's itself.
  func message(in context: MountContext, client: Call? = nil) -> ProtobufWriter {
    ProtobufWriter { arguments in
      arguments.message(2) { request in
        request.text(1, call?.id ?? context.random.uuid())
        request.text(3, operation)
        request.text(4, path)
        request.bytes(5, JSONText(data).bytes)
        if let subject { request.message(subject.field) { $0 = subject.message } }
        request.text(12, context.path())
        request.text(13, context.type)
        request.text(14, context.accessor)
        if let call { writeCaller(of: call, in: context, to: &request) }
        if let client = call ?? client { request.message(20) { Self.writeConnection(of: client, to: &$0) } }
      }
    }
  }

  private func writeCaller(of call: Call, in context: MountContext, to request: inout ProtobufWriter) {
    for (name, values) in call.headers {
      request.message(8) { header in
        header.text(1, Self.canonical(name))
        header.message(2) { $0.texts(1, values) }
      }
    }
    if let ttl = call.wrapTTL { request.message(15) { $0.int(1, ttl.nanoseconds) } }
    request.bool(19, isOpen)
    guard !isOpen, let caller = call.principal else { return }
    // In the place of the token stands a value that tells callers apart, and differs between mounts.
    let salt = HMACKey(SecretBytes(copying: context.uuid.utf8))
    request.text(9, Hex.encode(salt.authenticate(caller.accessor.isEmpty ? caller.clientID : caller.accessor)))
    request.text(10, caller.accessor)
    request.text(11, caller.displayName)
    request.text(17, caller.entityID)
  }

  private static func writeConnection(of call: Call, to connection: inout ProtobufWriter) {
    connection.text(1, call.remoteAddress)
    guard let certificates = call.clientCertificates else { return }
    connection.message(2) { tls in
      tls.bool(2, true)
      tls.message(8) { chain in for der in certificates { chain.message(1) { $0.bytes(1, der) } } }
    }
  }

  /// Go's spelling of a header's name, such as `X-Request-Id`.
  private static func canonical(_ name: String) -> String {
    name.split(separator: "-", omittingEmptySubsequences: false).map { $0.prefix(1).uppercased() + $0.dropFirst() }
      .joined(separator: "-")
  }
}
