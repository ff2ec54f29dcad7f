internal import AuditAPI
internal import Client
internal import Files
internal import HTTPClientAPI
internal import JSONText
internal import Primitives

/// The validated options of an HTTP device.
struct HTTPDeviceOptions: Sendable {
  /// Without a body.
  let request: OutboundRequest

  /// The URL, or a reference to it.
  static func uri(in options: StringMap<String>) throws(AuditDeviceError) -> String {
    guard let uri = options["uri"], !uri.isEmpty else { throw .configuration("\"uri\" is required") }
    return uri
  }

  init(_ context: AuditDeviceContext) throws(AuditDeviceError) {
    let options = context.options
    let reference = Reference(isAllowed: context.isDeclared)
    let uri = try reference.value(of: try Self.uri(in: options), "uri")
    guard ParsedURL(uri).isHTTP, uri.utf8.allSatisfy({ $0.isASCIIGraphic }),
      (try? ServerAddress(uri)) != nil
    else { throw .configuration("\"uri\" must be an http or https URL") }
    var request = OutboundRequest("POST", uri, headers: try Self.headers(options["headers"] ?? "", reference))
    let timeout = options["timeout"].flatMap { $0.isEmpty ? nil : $0 } ?? "5s"
    guard let span = TimeSpan(api: timeout), span > .zero else { throw .configuration("unable to parse \"timeout\"") }
    request.limits.connect = span
    request.limits.total = span
    request.limits.responseBytes = 1 << 20
    request.proxy = .none
    request.tls.authorityFile = options["tls_ca_cert"] ?? ""
    request.tls.serverName = options["tls_server_name"] ?? ""
    request.tls.certificateFile = options["tls_client_cert"] ?? ""
    request.tls.keyFile = options["tls_client_key"] ?? ""
    self.request = request
  }

  private static func headers(
    _ text: String, _ reference: Reference
  ) throws(AuditDeviceError) -> [(name: String, value: String)] {
    var out: [(name: String, value: String)] = []
    if !text.isEmpty {
      guard let object = try? JSONParser.parse(text).objectValue else {
        throw .configuration("unable to parse \"headers\": expected a JSON object with arrays of strings")
      }
      for member in object.members {
        guard let values = member.value.arrayValue ?? member.value.stringValue.map({ [.string($0)] }) else {
          throw .configuration("unable to parse \"headers\": expected a JSON object with arrays of strings")
        }
        guard HeaderField.isName(member.name), !HeaderField.isFraming(member.name), member.name.lowercased() != "host"
        else { throw .configuration("'headers' contains an invalid name") }
        for value in values {
          guard let text = value.stringValue else {
            throw .configuration("unable to parse \"headers\": expected a JSON object with arrays of strings")
          }
          let value = try reference.value(of: text, "headers")
          if !HeaderField.isValue(value) { throw .configuration("'headers' contains an invalid value") }
          out.append((member.name, value))
        }
      }
    }
    if !out.contains(where: { $0.name.lowercased() == "content-type" }) {
      out.append(("Content-Type", "application/json"))
    }
    return out
  }

  /// An option's value, which may refer to a variable or file: `env://NAME` or `file://PATH`.
  private struct Reference {
    let isAllowed: Bool

    func value(of text: String, _ option: String) throws(AuditDeviceError) -> String {
      let isVariable = text.hasPrefix("env://")
      guard isVariable || text.hasPrefix("file://") else { return text }
      if !isAllowed {
        throw .configuration("'\(option)' may refer to files and variables in the server's configuration only")
      }
      if isVariable {
        let name = String(text.dropFirst(6))
        guard let value = ProcessEnvironment.variable(name) else {
          throw .configuration("'\(option)' refers to the variable \(name), which is not set")
        }
        return value
      }
      return try read(String(text.dropFirst(7)), option)
    }

    /// Without the line feed at the end.
    private func read(_ path: String, _ option: String) throws(AuditDeviceError) -> String {
      guard var bytes = try? File.read(path, upTo: 64 << 10) else {
        throw .configuration("'\(option)' refers to the file \(path), which cannot be read")
      }
      while bytes.last == 10 || bytes.last == 13 { bytes.removeLast() }
      guard let text = String(validating: bytes, as: UTF8.self) else {
        throw .configuration("the file that '\(option)' refers to is not UTF-8 text")
      }
      return text
    }
  }
}
