internal import COpenSSL
internal import Primitives

/// A client's request to continue with WebSocket (RFC 6455, section 4.2).
enum WebSocketHandshake: Equatable {
  /// The client did not ask for WebSocket.
  case none
  case valid(key: String)
  case unsupportedVersion
  case malformed

  init(_ request: HTTPRequest) {
    func has(_ name: String, _ option: String) -> Bool {
      request.headers.values(name).contains { value in
        value.split(separator: ",").contains { $0.trimmingWhitespace().lowercased() == option }
      }
    }
    guard request.protocolName == "HTTP/1.1", request.method == "GET", has("upgrade", "websocket"),
      has("connection", "upgrade")
    else {
      self = .none
      return
    }
    let keys = request.headers.values("sec-websocket-key")
    if request.headers["sec-websocket-version"] != "13" {
      self = .unsupportedVersion
    } else if keys.count == 1, let key = keys.first, (try? Base64.decode(key, strayBits: true))?.count == 16 {
      self = .valid(key: key)
    } else {
      self = .malformed
    }
  }

  /// The response that accepts the handshake.
  static func response(key: String, date: [UInt8]) -> [UInt8] {
    let lines = [
      "HTTP/1.1 101 Switching Protocols", "Upgrade: websocket", "Connection: Upgrade",
      "Sec-WebSocket-Accept: \(acceptance(of: key))", "Date: \(String(decoding: date, as: UTF8.self))", "", "",
    ]
    return Array(lines.joined(separator: "\r\n").utf8)
  }

  static func acceptance(of key: String) -> String {
    let text = Array((key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").utf8)
    let digest = [UInt8](unsafeUninitializedCapacity: Int(EVP_MAX_MD_SIZE)) { buffer, filled in
      var count: UInt32 = 0
      EVP_Digest(text, text.count, buffer.baseAddress, &count, EVP_sha1(), nil)
      filled = Int(count)
    }
    return Base64.encode(digest)
  }
}
