internal import CommandFramework
internal import Cryptography
internal import HTTPClientAPI
internal import Primitives
internal import SecretMemory

/// The receiver of notices. Its URL and headers can be secrets, so no outcome contains them.
struct Webhook: Sendable {
  private static let keyPrefix = "whsec_"
  private static let shortestKey = 16

  /// Without a body.
  let request: OutboundRequest
  let format: NoticeFormat
  let key: HMACKey?

  /// A key as Standard Webhooks writes it, or any other text as it is.
  static func key(_ text: String) throws(CommandFailure) -> HMACKey {
    let bytes =
      text.hasPrefix(keyPrefix) ? try? Base64.decode(String(text.dropFirst(keyPrefix.count))) : Array(text.utf8)
    guard let bytes else { throw .local("-signing-key must be base64 after \(keyPrefix)") }
    guard bytes.count >= shortestKey else { throw .local("-signing-key must have at least \(shortestKey) bytes") }
    return HMACKey(SecretBytes(copying: bytes))
  }

  func post(_ notice: Notice, with http: any HTTPClient, now: Timestamp) -> Outbox.Outcome {
    var request = request
    let body: [UInt8]
    do { body = try format.body(notice) } catch { return .refused(error.message) }
    request.body = body
    request.headers += [
      ("Content-Type", format.contentType), ("webhook-id", notice.id), ("webhook-timestamp", String(now.seconds)),
    ]
    if let signature = key?.authenticate(Array("\(notice.id).\(now.seconds).".utf8) + body) {
      request.headers.append(("webhook-signature", "v1," + Base64.encode(signature)))
    }
    let response: OutboundResponse
    do { response = try http.send(request) } catch {
      return error.kind == .invalidRequest
        ? .refused("the request is not valid") : .failed("no response from the receiver (\(error.kind))")
    }
    let reason = "the receiver responded with status \(response.status)"
    switch response.status {
    case 200..<300: return .delivered
    case 408, 429, 500...:
      return .failed(reason, retryAfter: response.retryAfter)
    default: return .refused(reason)
    }
  }
}
