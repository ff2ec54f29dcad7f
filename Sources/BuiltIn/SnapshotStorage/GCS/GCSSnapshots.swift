package import CloudCredentials
package import HTTPClientAPI
internal import JSONText
internal import Primitives
internal import RequestRetries
package import SnapshotStorageAPI

/// Keeps snapshots in a bucket of Google Cloud Storage.
package struct GCSSnapshots: SnapshotStorage {
  /// Uploads are sent in parts of this size, a multiple of 256 KiB as the service requires.
  static let partBytes = 16 << 20

  private let bucket: String
  private let folder: String
  /// The URL of the service.
  private let endpoint: String
  private let tokens: AccessTokens
  private let http: any HTTPClient
  /// All requests can be repeated: the service ignores the bytes of an upload that it has already.
  private let retries = Retries.persistent

  package init(
    bucket: String, folder: String, endpoint: String, tokens: AccessTokens, http: any HTTPClient
  ) {
    self.bucket = bucket
    self.folder = objectFolder(folder)
    self.endpoint = endpoint.withoutTrailingSlash
    self.tokens = tokens
    self.http = http
  }

  package var isBucket: Bool { true }

  package func url(of name: String) -> String { "gs://\(bucket)/\(folder)\(name)" }

  private var objects: String { "/storage/v1/b/\(PercentEncoding.encode(bucket))/o" }
  private func object(_ name: String) -> String { objects + "/" + PercentEncoding.encode(folder + name) }

  package func store(_ name: String, write: (_ send: ([UInt8]) throws -> Void) throws -> Void) throws {
    let start = try request(
      "POST",
      "\(endpoint)/upload\(objects)?uploadType=resumable&name=\(PercentEncoding.encode(folder + name))", body: [])
    guard let session = try send(start)[header: "Location"] else {
      throw SnapshotStorageError("the bucket returned no address for the upload")
    }
    var parts = UploadParts(size: Self.partBytes)
    var sent = 0
    func upload(_ part: [UInt8], isLast: Bool) throws {
      let end = sent + part.count
      repeat {
        let rest = Array(part.suffix(end - sent))
        var request = try request("PUT", session, body: rest)
        let range = rest.isEmpty ? "*" : "\(sent)-\(end - 1)"
        request.headers.append(("Content-Range", "bytes \(range)/\(isLast ? String(end) : "*")"))
        let response = try send(request, alsoAccepting: 308)
        if response.status != 308 { return }
        // Status 308 asks for more, and its range says how much the service has kept.
        guard let last = response[header: "Range"]?.after(prefix: "bytes=0-").flatMap({ Int($0) }),
          last >= sent, last < (isLast ? end - 1 : end)
        else { throw SnapshotStorageError("the bucket \(bucket) has not kept the uploaded bytes") }
        sent = last + 1
      } while sent < end
    }
    do {
      try write { bytes in try parts.add(bytes) { try upload($0, isLast: false) } }
      try upload(parts.rest, isLast: true)
    } catch {
      if let cancel = try? request("DELETE", session) { _ = try? http.send(cancel) }
      throw error
    }
  }

  package func read(_ name: String, receive: (ArraySlice<UInt8>) throws -> Void) throws {
    var request = try request("GET", endpoint + object(name) + "?alt=media")
    request.limits.total = nil
    try streaming(to: receive) { try check(try retries.stream(with: http, receive: $0, request: { request })) }
  }

  package func names(beginningWith prefix: String) throws -> [String] {
    var names: [String] = []
    var next: String?
    repeat {
      var url =
        "\(endpoint)\(objects)?fields=items/name,nextPageToken&prefix=\(PercentEncoding.encode(folder + prefix))"
      if let next { url += "&pageToken=" + PercentEncoding.encode(next) }
      let list = try JSONParser.parse(try send(try request("GET", url)).body, limits: .unlimited)
      names += (list["items"]?.arrayValue ?? []).compactMap { item in
        item["name"]?.stringValue.map { String($0.dropFirst(folder.count)) }
      }
      next = list["nextPageToken"]?.stringValue
    } while next != nil
    return names
  }

  package func delete(_ name: String) throws {
    try send(try request("DELETE", endpoint + object(name)), alsoAccepting: 404)
  }

  /// Deleting a generation by its number needs no further permission.
  package func purge(_ name: String) throws -> SnapshotStorageError? {
    let url = endpoint + object(name)
    let found = try send(try request("GET", url + "?fields=generation"), alsoAccepting: 404)
    if found.status == 404 { return nil }
    let generation = (try? JSONParser.parse(found.body))?["generation"]?.stringValue
    let query = generation.map { "?generation=" + PercentEncoding.encode($0) } ?? ""
    try send(try request("DELETE", url + query), alsoAccepting: 404)
    return nil
  }

  package func objectLock() throws -> ObjectLock {
    let url = "\(endpoint)/storage/v1/b/\(PercentEncoding.encode(bucket))?fields=retentionPolicy"
    let response = try send(try request("GET", url), alsoAccepting: 403)
    if response.status == 403 { return .unknown }
    return try JSONParser.parse(response.body)["retentionPolicy"] == nil ? .disabled : .enabled
  }

  // MARK: Requests

  private func request(_ method: String, _ url: String, body: [UInt8]? = nil) throws -> OutboundRequest {
    var request = OutboundRequest(
      method, url, headers: [("Authorization", "Bearer " + (try tokens.token()))], body: body)
    request.limits.total = .minutes(10)
    request.limits.idle = .seconds(30)
    return request
  }

  @discardableResult
  private func send(_ request: OutboundRequest, alsoAccepting status: Int? = nil) throws -> OutboundResponse {
    let response = try retries.send { try http.send(request) }
    if response.status != status { try check(response) }
    return response
  }

  private func check(_ response: OutboundResponse) throws {
    if (200..<300).contains(response.status) { return }
    let reason = (try? JSONParser.parse(response.body))?["error"]?["message"]?.stringValue ?? ""
    throw SnapshotStorageError(
      "the bucket \(bucket) refused: status \(response.status) \(reason)".trimmingWhitespace(),
      status: response.status)
  }
}
