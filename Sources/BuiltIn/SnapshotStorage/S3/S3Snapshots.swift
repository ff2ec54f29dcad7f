internal import HTTPClientAPI
internal import Primitives
package import SnapshotStorageAPI
internal import XMLText

/// Keeps snapshots in a bucket of S3 or a compatible service.
package struct S3Snapshots: SnapshotStorage {
  /// Objects are uploaded in parts of this size. S3 needs at least 5 MiB, and allows 10,000 parts.
  static let partBytes = 16 << 20
  private static let maxVersions: Int = 20

  private let bucket: Bucket
  private let folder: String

  package init(bucket: Bucket, folder: String) {
    self.bucket = bucket
    self.folder = objectFolder(folder)
  }

  package var isBucket: Bool { true }

  package func url(of name: String) -> String { "s3://\(bucket.name)/\(folder)\(name)" }

  package func store(_ name: String, write: (_ send: ([UInt8]) throws -> Void) throws -> Void) throws {
    let key = folder + name
    var parts = UploadParts(size: Self.partBytes)
    var upload: MultipartUpload?
    do {
      try write { bytes in
        try parts.add(bytes) { part in
          if upload == nil { upload = try MultipartUpload(key, in: bucket) }
          try upload?.add(part)
        }
      }
      // A small file needs no parts.
      if upload == nil { _ = try bucket.send("PUT", key, body: parts.rest, headers: bucket.encryption) }
      try upload?.add(parts.rest)
      try upload?.complete()
    } catch {
      // Parts of an incomplete upload would cost money for ever.
      upload?.abort()
      throw error
    }
  }

  package func read(_ name: String, receive: (ArraySlice<UInt8>) throws -> Void) throws {
    try streaming(to: receive) { try bucket.download(folder + name, receive: $0) }
  }

  package func names(beginningWith prefix: String) throws -> [String] {
    var names: [String] = []
    var next: String?
    repeat {
      var query = "list-type=2&prefix=" + PercentEncoding.encode(folder + prefix)
      if let next { query += "&continuation-token=" + PercentEncoding.encode(next) }
      let list = XMLDocument(try bucket.send("GET", "", query: query).body)
      // A proxy's page must not pass for an empty folder.
      if list.isMalformed || (list.text("IsTruncated") ?? list.text("Key")) == nil {
        throw SnapshotStorageError("the list of snapshots is malformed XML")
      }
      names += list.texts("Key", in: "Contents").map { String($0.dropFirst(folder.count)) }
      next = list.text("IsTruncated") == "true" ? list.text("NextContinuationToken") : nil
    } while next != nil
    return names
  }

  package func delete(_ name: String) throws { _ = try bucket.send("DELETE", folder + name) }

  package func purge(_ name: String) throws -> SnapshotStorageError? {
    let key = folder + name
    var refusal: SnapshotStorageError?
    do {
      var deleted: [String] = []
      // A repeated upload has left an earlier version, which becomes the current one.
      while deleted.count < Self.maxVersions {
        let head = try bucket.send("HEAD", key, alsoAccepting: [404, 405, 501])
        if head.status == 404 { return nil }
        guard let version = head[header: "x-amz-version-id"], !deleted.contains(version) else { break }
        // Some services name versions, although they keep none.
        let query = "versionId=" + PercentEncoding.encode(version)
        if try bucket.send("DELETE", key, query: query, alsoAccepting: [404, 501]).status == 501 { break }
        deleted.append(version)
      }
    } catch let error as SnapshotStorageError { refusal = error }
    try delete(name)
    return refusal
  }

  package func objectLock() throws -> ObjectLock {
    // Services without Object Lock do not agree on the status.
    let response = try bucket.send("GET", "", query: "object-lock=", alsoAccepting: [400, 403, 404, 405, 501])
    if response.status == 403 { return .unknown }
    // Without a default retention, only uploads that ask for a lock get one.
    let xml = XMLDocument(response.body)
    let hasRetention = !xml.texts("Mode", in: "DefaultRetention").isEmpty
    return xml.text("ObjectLockEnabled") == "Enabled" && hasRetention ? .enabled : .disabled
  }
}
