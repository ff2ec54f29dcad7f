internal import Backups
internal import CommandFramework
internal import Files
internal import Glibc
internal import HTTPClientAPI
internal import HTTPServer
internal import JSONText
internal import Kernel
internal import LocalSnapshotStorage
internal import Primitives
internal import RequestRetries
internal import SnapshotStorageAPI

/// The place from which a snapshot is read: a file, an object in a bucket, a web URL, or a folder of snapshots.
struct SnapshotSource: Sendable {
  typealias Read = (_ receive: (ArraySlice<UInt8>) throws -> Void) throws -> Void

  struct Choice: CustomStringConvertible {
    let snapshot: VerifiedSnapshot
    let url: String
    /// About other files of the folder that are no fault of the backup.
    var notes: [String] = []

    var description: String { Self.describe(url, takenAt: snapshot.time) }

    static func describe(_ url: String, takenAt time: Timestamp?) -> String {
      "Using \(url)" + (time.map { ", taken at \(Timestamp(seconds: $0.seconds).rfc3339)" } ?? "")
    }
  }

  struct NoGoodSnapshot: Error, CustomStringConvertible {
    /// The name of the newest one, and what is wrong with it.
    let newest: String
    let hasOtherKey: Bool

    var description: String { "no snapshot is intact and opens with this key; the newest is \(newest)" }
  }

  /// The folder's ranking prefers another snapshot than the newest, so a person must choose.
  struct AmbiguousChoice: Error, CustomStringConvertible {
    let preferred: String
    let newer: String
    /// Whether the newer one is out of the question because the key does not open it.
    let hasOtherKey: Bool

    var description: String {
      let reason =
        hasOtherKey
        ? "This key does not open it, and may be outdated"
        : "Its server was replaced by that of the older one, or a clock was wrong"
      return "the folder's choice would be \(preferred), but \(newer) is newer and intact. \(reason). Name the file "
        + "that you want instead of the folder (in the chart: server.restore.url)"
    }
  }

  static let region: Flag<String> = Flag(
    "s3-region", variable: "COFFER_RESTORE_S3_REGION", "Region of the bucket with the snapshot.")
  static let endpoint: Flag<String> = Flag(
    "s3-endpoint", variable: "COFFER_RESTORE_S3_ENDPOINT", "URL of the service with that bucket, if it is not AWS.")

  /// The location of the snapshot or folder: a path, or a URL with the scheme `file`, `s3`, `https` or `http`.
  let url: String
  let storages: SnapshotStorages
  let region: String
  let endpoint: String
  /// Later snapshots of a folder are left out.
  var until: Timestamp?
  /// Is called often while a snapshot is downloaded or restored, with a description of the current step. If it throws,
  /// the download or restore is aborted.
  var progress: @Sendable (String) throws -> Void = { _ in }

  /// The source's URL for messages and logs. The query is removed, because that of a signed URL is a secret.
  var shown: String { String(decoding: url.utf8.prefix { $0 != UInt8(ascii: "?") }, as: UTF8.self) }

  private var isOnWeb: Bool { url.hasPrefix("https://") || url.hasPrefix("http://") }
  private var path: String { String(url.after(prefix: "file://") ?? url[...]) }
  var pathInS3: [String]? { url.after(prefix: "s3://")?.split(separator: "/").map(String.init) }

  // MARK: Folders

  /// Returns the storage of the folder that the URL names, or nil if the URL names a single snapshot.
  func folder() throws -> (any SnapshotStorage)? {
    try refuseOtherClouds()
    let storage = try storage()
    if storage == nil, until != nil {
      throw SnapshotStorageError("a time needs a folder of snapshots, not a single one")
    }
    return storage
  }

  func refuseOtherClouds() throws {
    guard url.hasPrefix("gs://") else { return }
    throw SnapshotStorageError("only S3 can be read directly: download the folder with its subfolders, and name that")
  }

  private func storage() throws -> (any SnapshotStorage)? {
    if let parts = pathInS3 {
      if url.hasSuffix(SnapshotName.ending) { return nil }
      let storage = try storages.folder(parts, region: region, endpoint: endpoint)
      if url.hasSuffix("/") || parts.count == 1 { return storage }
      // An S3 URL without the usual ending may still name one snapshot, and the right to read it does not include
      // listing. So it counts as a folder only if a listing works and finds snapshots.
      return (try? SnapshotFolder(storage).names())?.isEmpty == false ? storage : nil
    }
    guard !isOnWeb, let folder = File.resolved(path), let status = File.status(folder),
      status.st_mode & S_IFMT == S_IFDIR
    else { return nil }
    return try LocalSnapshots.type.make(["path_prefix": .string(folder)])
  }

  /// Returns the first snapshot in the order of `SnapshotFolder.survey` that passes verification. A failed download is
  /// an error, and does not fall back to an older snapshot. Nor does it pass over a newer one that is intact.
  /// - Parameter skipped: is called with the name of each bad file that is passed over, and the reason.
  func newest(
    in storage: any SnapshotStorage, keys: SnapshotKeys, needsKey: Bool, spool: SpoolFolder?, skipped: (String) -> Void
  ) throws -> Choice {
    var first: NoGoodSnapshot?
    var damaged: StringSet = []
    try progress("listing \(storage.url(of: ""))")
    let survey = try SnapshotFolder(storage).survey(keys, until: until) { skipped("\($0): \($1)") }
    for candidate in survey.candidates {
      try survey.requireNothingNewerUnavailable(than: candidate)
      let name = candidate.name
      do {
        let file = try copy(name, of: storage, to: spool)
        let snapshot = try VerifiedSnapshot(file, keys: keys, needsKey: needsKey)
        guard candidate.describes(snapshot) else {
          throw SnapshotStorageError("\(name) was replaced while it was read")
        }
        try requireNoRival(
          of: candidate, among: survey.rivals(of: candidate).filter { !damaged.contains($0.name) }, in: storage,
          keys: keys, needsKey: needsKey, spool: spool)
        return Choice(snapshot: snapshot, url: storage.url(of: name), notes: survey.notes(on: candidate))
      } catch  where error is DamagedSnapshot || error is WrongSnapshotKey {
        skipped("\(name): \(error)")
        if error is DamagedSnapshot { damaged.insert(name) }
        first = first ?? NoGoodSnapshot(newest: "\(name): \(error)", hasOtherKey: error is WrongSnapshotKey)
      }
    }
    throw first ?? NoGoodSnapshot(newest: "missing", hasOtherKey: false)
  }

  /// - Throws: `AmbiguousChoice` if one of the rivals is intact.
  func requireNoRival(
    of chosen: SnapshotFolder.Candidate, among rivals: [SnapshotFolder.Candidate], in storage: any SnapshotStorage,
    keys: SnapshotKeys, needsKey: Bool, spool: SpoolFolder?
  ) throws {
    for name in rivals.map(\.name) {
      var hasOtherKey = false
      do {
        let file = try copy(name, of: storage, to: spool)
        _ = try VerifiedSnapshot(file, keys: keys, needsKey: needsKey)
      } catch is DamagedSnapshot { continue } catch is WrongSnapshotKey { hasOtherKey = true }
      throw AmbiguousChoice(
        preferred: storage.url(of: chosen.name), newer: storage.url(of: name), hasOtherKey: hasOtherKey)
    }
  }

  // MARK: Files

  func copy(to spool: SpoolFolder?) throws -> ByteSource { try copy(shown, to: spool, read) }

  func download(to spool: SpoolFolder) throws -> SpoolFile { try Self.download(to: spool, read) }

  /// The storage's errors name the file, because the person has named only the folder.
  private func copy(_ name: String, of storage: any SnapshotStorage, to spool: SpoolFolder?) throws -> ByteSource {
    try copy(name, to: spool) { receive in
      try streaming(to: receive) { take in
        do { try storage.read(name) { if !take($0) { throw Abandoned() } } } catch is Abandoned {} catch {
          throw SnapshotStorageError(reading: name, error)
        }
      }
    }
  }

  private struct Abandoned: Error {}

  /// Downloads a snapshot into a private copy, because it is read several times and must be the same each time.
  /// - Parameter spool: the folder for the copy. Nil keeps the copy in memory, for a server that has all its data in
  ///   memory anyway.
  private func copy(_ name: String, to spool: SpoolFolder?, _ read: @escaping Read) throws -> ByteSource {
    func counted(_ receive: (ArraySlice<UInt8>) throws -> Void) throws {
      var count = 0
      try progress("downloading \(name)")
      try read { piece in
        count += piece.count
        try progress("downloading \(name): \(count >> 10) KiB")
        try receive(piece)
      }
    }
    guard let spool else {
      var bytes: [UInt8] = []
      try counted { bytes += $0 }
      return ByteSource(bytes)
    }
    let file = try Self.download(to: spool, counted)
    return ByteSource(count: file.count) { [progress] receive in
      var count = 0
      try file.read { piece in
        count += piece.count
        try progress("checking and writing \(name): \(count >> 10) of \(file.count >> 10) KiB of this pass")
        try receive(piece)
      }
    }
  }

  private static func download(to spool: SpoolFolder, _ read: Read) throws -> SpoolFile {
    let file = SpoolFile(in: spool)
    try read { piece in
      file.append(piece)
      try file.check()
    }
    return file
  }

  func read(_ receive: (ArraySlice<UInt8>) throws -> Void) throws {
    guard let parts = pathInS3 else { return try streaming(to: receive) { try readFile($0) } }
    try storages.folder(parts.dropLast(), region: region, endpoint: endpoint).read(parts.last ?? "", receive: receive)
  }

  private func readFile(_ take: (ArraySlice<UInt8>) -> Bool) throws {
    guard isOnWeb else { return try FileAccess.system.stream(path, take).get() }
    var request = OutboundRequest("GET", url)
    request.limits.total = nil
    request.limits.idle = .seconds(30)
    request.maxRedirects = 3
    let response = try Retries.persistent.stream(with: storages.http, receive: take) { request }
    guard (200..<300).contains(response.status) else {
      throw CommandFailure.local("the server answered with status \(response.status)")
    }
  }
}

extension SnapshotSource {
  init(_ url: String, _ call: Invocation, http: any HTTPClient) {
    self.init(
      url: url, storages: SnapshotStorages(environment: call.environment.variables, http: http),
      region: call[Self.region], endpoint: call[Self.endpoint])
  }
}
