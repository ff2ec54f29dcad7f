internal import Primitives
internal import SnapshotStorageAPI
internal import XMLText

/// An object that is uploaded in parts. It appears when `complete` succeeds.
struct MultipartUpload {
  private let key: String
  private let bucket: Bucket
  private let id: String
  /// What the service returned for each part.
  private var tags: [String] = []

  init(_ key: String, in bucket: Bucket) throws {
    let response = XMLDocument(
      try bucket.send("POST", key, query: "uploads", body: [], headers: bucket.encryption).body)
    guard let id = response.text("UploadId") else { throw SnapshotStorageError("the bucket returned no upload ID") }
    self.key = key
    self.bucket = bucket
    self.id = id
  }

  private var query: String { "uploadId=" + PercentEncoding.encode(id) }

  mutating func add(_ part: [UInt8]) throws {
    let response = try bucket.send("PUT", key, query: "partNumber=\(tags.count + 1)&\(query)", body: part)
    guard let tag = response[header: "ETag"] else {
      throw SnapshotStorageError("the bucket returned no tag for a part")
    }
    tags.append(tag)
  }

  func complete() throws {
    let parts = tags.enumerated().map { number, tag in
      "<Part><PartNumber>\(number + 1)</PartNumber><ETag>\(tag)</ETag></Part>"
    }
    let body = "<CompleteMultipartUpload>\(parts.joined())</CompleteMultipartUpload>"
    let response: XMLDocument
    do {
      let headers: [(name: String, value: String)] = [("Content-Type", "application/xml")]
      response = XMLDocument(try bucket.send("POST", key, query: query, body: Array(body.utf8), headers: headers).body)
    } catch let error as SnapshotStorageError where error.isMissing {
      // A request whose response was lost can have completed the upload. The caller reads the object back.
      return try bucket.download(key) { _ in false }
    }
    if response.isMalformed { throw SnapshotStorageError("the bucket answered the upload with malformed XML") }
    // The status is sent before the parts are joined, so an error can come after it.
    if let code = response.texts("Code", in: "Error").first {
      throw SnapshotStorageError("the bucket could not join the parts of the upload: \(code)")
    }
  }

  func abort() { _ = try? bucket.send("DELETE", key, query: query) }
}
