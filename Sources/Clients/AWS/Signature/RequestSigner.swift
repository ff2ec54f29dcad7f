internal import Cryptography
package import HTTPClientAPI
package import Primitives
internal import SecretMemory

/// Signs requests to AWS and compatible services with Signature Version 4.
package struct RequestSigner: Sendable {
  package let region: String
  /// For example `kms` or `s3`.
  package let service: String

  package init(region: String, service: String) {
    self.region = region
    self.service = service
  }

  /// The request with the header fields that authenticate its sender. The signature covers all fields that the request
  /// has now, its URL and its body.
  package func sign(
    _ request: OutboundRequest, with keys: AWSKeys, at now: Timestamp
  ) throws(HTTPClientError) -> OutboundRequest {
    guard let url = SignedURL(request.url) else { throw HTTPClientError(.invalidRequest, "the URL is not valid") }
    let time = Self.time(now)
    let day = String(time.prefix(8))
    let bodyDigest = Hex.encode(HashFunction.sha256.digest(of: request.body ?? []))
    var signed = request
    signed.headers.append(("X-Amz-Date", time))
    if service == "s3" { signed.headers.append(("X-Amz-Content-Sha256", bodyDigest)) }
    if !keys.sessionToken.isEmpty { signed.headers.append(("X-Amz-Security-Token", keys.sessionToken)) }

    let fields = (signed.headers.map { ($0.name.lowercased(), Self.squeezed($0.value)) } + [("host", url.host)])
      .sorted { $0.0 < $1.0 }
    let names = fields.map(\.0).joined(separator: ";")
    let canonical = [
      request.method, service == "s3" ? url.path : PercentEncoding.encode(url.path, keeping: "/"), url.canonicalQuery,
      fields.map { "\($0.0):\($0.1)\n" }.joined(), names, bodyDigest,
    ].joined(separator: "\n")

    let scope = "\(day)/\(region)/\(service)/aws4_request"
    let text = [
      "AWS4-HMAC-SHA256", time, scope, Hex.encode(HashFunction.sha256.digest(of: Array(canonical.utf8))),
    ].joined(separator: "\n")
    let signature = Hex.encode(HMACKey(signingKey(keys, day: day)).authenticate(text))
    signed.headers.append(
      (
        "Authorization",
        "AWS4-HMAC-SHA256 Credential=\(keys.accessKeyID)/\(scope), SignedHeaders=\(names), Signature=\(signature)"
      ))
    return signed
  }

  /// A key that is valid for one day, region and service.
  private func signingKey(_ keys: AWSKeys, day: String) -> SecretBytes {
    let prefix = Array("AWS4".utf8)
    let secret = keys.secretKey.withBytes { secret in
      SecretBytes(count: prefix.count + secret.count) { buffer in
        buffer.copyBytes(from: prefix)
        UnsafeMutableRawBufferPointer(rebasing: buffer[prefix.count...]).copyMemory(from: secret)
      }
    }
    return [day, region, service, "aws4_request"].reduce(secret) { key, part in
      SecretBytes(copying: HMACKey(key).authenticate(part))
    }
  }

  /// Without blanks around the value, and with one where it has several in a row.
  private static func squeezed(_ value: String) -> String {
    value.utf8.split { $0 == 0x20 || $0 == 0x09 }.map { String(decoding: $0, as: UTF8.self) }.joined(separator: " ")
  }

  /// ISO 8601 in its short form: `20150830T123600Z`.
  private static func time(_ now: Timestamp) -> String {
    let text = Timestamp(seconds: now.seconds).rfc3339
    return String(decoding: text.utf8.filter { $0 != UInt8(ascii: "-") && $0 != UInt8(ascii: ":") }, as: UTF8.self)
  }
}
