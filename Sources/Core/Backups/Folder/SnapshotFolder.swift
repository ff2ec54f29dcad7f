package import JSONText
package import Kernel
package import Primitives
package import SnapshotStorageAPI

/// Finds the snapshots to restore if somebody names only their folder.
package struct SnapshotFolder {
  /// A file with what it says about itself. Its verification covers all of that, but not its name.
  package struct Candidate {
    package let name: String
    package let time: Timestamp?
    /// The tag of its cluster.
    package let cluster: String?
    fileprivate var author: SnapshotAuthor?
    /// Of its author's Raft log.
    fileprivate var index: Int64?
    fileprivate var rank: Int = 0
    fileprivate var isUnconfirmed: Bool = false

    fileprivate var order: (Timestamp, String) { (time ?? Timestamp(seconds: 0), name) }

    /// The log of one server orders its snapshots, whatever its clock has said.
    fileprivate func isNewer(than other: Candidate) -> Bool {
      if let index, let otherIndex = other.index, author?.id == other.author?.id { return index > otherIndex }
      return order.0 > other.order.0
    }

    /// Whether the snapshot is the one that the file held when the folder was examined.
    package func describes(_ snapshot: VerifiedSnapshot) -> Bool {
      snapshot.time == time && snapshot.author.map { $0 == author } ?? true
    }
  }

  /// A file that cannot be downloaded, such as one in an archive class, or one with a lost block.
  fileprivate struct Unavailable {
    let name: String
    let reason: SnapshotStorageError

    /// Whether its name shows that a restore of the candidate loses nothing by leaving it out.
    func isOlder(than candidate: Candidate) -> Bool {
      guard let time = SnapshotName(name)?.time, let other = candidate.time else { return false }
      return time.seconds < other.seconds
    }
  }

  package struct Survey {
    /// In the order in which a restore should try them.
    package fileprivate(set) var candidates: [Candidate] = []
    fileprivate var unavailable: [Unavailable] = []

    /// A restore must not fall back to older data because a storage fails.
    package func requireNothingNewerUnavailable(than chosen: Candidate) throws {
      guard let newer = unavailable.first(where: { !$0.isOlder(than: chosen) }) else { return }
      throw SnapshotStorageError(
        "\(newer.reason). It may have the newest data. To restore without it, name \(chosen.name) instead of the folder"
      )
    }

    /// The files that may have later data than `chosen`, newest first. Those of refused copies are left out.
    package func rivals(of chosen: Candidate) -> [Candidate] {
      candidates.filter { $0.rank >= 0 && $0.isNewer(than: chosen) }.sorted { $0.order > $1.order }
    }

    /// Names the files that a restore of `chosen` leaves out although they may be good.
    package func notes(on chosen: Candidate) -> [String] {
      let outranked = candidates.filter { $0.rank < chosen.rank && $0.order > chosen.order }
      return outranked.map { "\($0.name) is newer, but its server was replaced, or was a copy" }
        + unavailable.map { "an older file is left out: \($0.reason)" }
        + [noteOnPredecessor(of: chosen)].compactMap(\.self)
    }

    /// A restore of the wrong file that somebody has stopped at once still leaves the newest snapshot.
    private func noteOnPredecessor(of chosen: Candidate) -> String? {
      guard chosen.isUnconfirmed,
        let last = candidates.first(where: { $0.order < chosen.order && $0.author?.id != chosen.author?.id })
      else { return nil }
      return "\(chosen.name) is of a restored server that had not taken over yet. If that restore was a mistake, name "
        + "\(last.name), the last snapshot of the server before it"
    }
  }

  private let storage: any SnapshotStorage

  package init(_ storage: any SnapshotStorage) { self.storage = storage }

  /// Returns the names of the snapshot files in the folder, with those that follow changes. Other subfolders are left
  /// out, because they belong to other installations.
  package func names() throws -> [String] {
    try ["", SnapshotName.recentFolder].flatMap { folder in
      try storage.names(beginningWith: folder).filter {
        $0.hasSuffix(SnapshotName.ending) && !$0.utf8.dropFirst(folder.utf8.count).contains(UInt8(ascii: "/"))
      }
    }
  }

  /// Describes the snapshots as their names do, newest first.
  package func files() throws -> [JSONObject] {
    try names().compactMap { SnapshotName($0) }.sorted { $0.time > $1.time }.map { file in
      [
        "url": .string(storage.url(of: file.text)), "time": .string(file.time.rfc3339),
        "cluster": .string(file.cluster ?? ""), "name": .string(file.text),
      ]
    }
  }

  /// The tag of the cluster whose snapshots the folder has. Nil if they do not say.
  package func clusterTag(_ keys: SnapshotKeys) throws -> String? {
    let tags = StringSet(try names().compactMap { SnapshotName($0)?.cluster })
    return try tags.count == 1 ? tags.first : survey(keys) { _, _ in }.candidates.compactMap(\.cluster).first
  }

  /// Reads the beginning of each snapshot, and orders them: by their server, and then newest first.
  /// - Parameters:
  ///   - limit: later snapshots are left out.
  ///   - damaged: is called for each damaged file that is left out.
  /// - Throws: if the folder has no readable snapshot, or has snapshots of several clusters.
  package func survey(
    _ keys: SnapshotKeys, until limit: Timestamp? = nil, damaged: (_ name: String, DamagedSnapshot) -> Void
  ) throws -> Survey {
    var survey = Survey()
    var later: [Timestamp] = []
    // The last ones come first, because a running server soon deletes some of them.
    for name in try names().reversed() {
      do {
        let found = try candidate(name, keys)
        // Names and messages have whole seconds.
        if let limit, let time = found.time, time.seconds > limit.seconds {
          later.append(time)
        } else {
          survey.candidates.append(found)
        }
      } catch let damage as DamagedSnapshot {
        damaged(name, damage)
      } catch let error as SnapshotStorageError {
        // The server of a missing file has deleted it since, so it has stored a newer one.
        if error.isMissing || limit.map({ SnapshotName(name)?.time ?? $0 > $0 }) == true { continue }
        survey.unavailable.append(Unavailable(name: name, reason: error))
      }
    }
    survey.candidates.sort { $0.order > $1.order }
    try requireOneCluster(survey.candidates)
    if survey.candidates.isEmpty { throw survey.unavailable.first?.reason ?? noSnapshot(oldest: later.min()) }
    try rank(&survey.candidates, keys)
    return survey
  }

  private func noSnapshot(oldest: Timestamp?) -> any Error {
    let reason = oldest.map { "no snapshot that is so old. The oldest is of \(Timestamp(seconds: $0.seconds).rfc3339)" }
    return SnapshotStorageError("\(storage.url(of: "")) has \(reason ?? "no readable snapshot")")
  }

  private func requireOneCluster(_ candidates: [Candidate]) throws {
    var newest: [Candidate] = []
    for entry in candidates where entry.cluster != nil && !newest.contains(where: { $0.cluster == entry.cluster }) {
      newest.append(entry)
    }
    if newest.count <= 1 { return }
    let list = newest.map { "\($0.cluster ?? "") (the last is \($0.name))" }.joined(separator: ", ")
    throw SnapshotStorageError(
      "the folder has snapshots of several clusters: \(list). Name one snapshot, or move the others away")
  }

  /// - Parameter candidates: newest first.
  private func rank(_ candidates: inout [Candidate], _ keys: SnapshotKeys) throws {
    if let first = candidates.lastIndex(where: { $0.author?.id ?? .original != .original }),
      let tag = candidates[first].cluster
    {
      // A later snapshot without an author can be of a replaced server, or of the right one.
      for index in 0..<first where candidates[index].author == nil {
        let name = candidates[index].name
        let head = try? SnapshotHead(of: name, in: storage, upTo: .standing)
        candidates[index].author = try head?.formerAuthor(keys)
      }
      let claims = try ClaimFolder(storage: storage, tag: tag).list()
      let ranking = AuthorRanking(candidates.compactMap(\.author), claims: claims)
      for index in candidates.indices {
        candidates[index].rank = ranking.rank(of: candidates[index].author ?? SnapshotAuthor())
        candidates[index].isUnconfirmed = storage.isBucket && candidates[index].author.map(ranking.isOwner) == false
      }
    }
    // Snapshots dated more than a day in the future go last. A clock that was ahead took them, so they are older than
    // they say.
    let tomorrow = WallClock.system.now() + .hours(24)
    func key(_ candidate: Candidate) -> (Int, Int, Timestamp, String) {
      (candidate.rank, candidate.order.0 <= tomorrow ? 1 : 0, candidate.order.0, candidate.name)
    }
    candidates.sort { key($0) > key($1) }
  }

  private func candidate(_ name: String, _ keys: SnapshotKeys) throws -> Candidate {
    let head = try SnapshotHead(of: name, in: storage, upTo: .origin)
    let cluster = try head.clusterID(keys).map(SnapshotName.tag)
    if let named = SnapshotName(name)?.cluster, let cluster, named != cluster {
      throw DamagedSnapshot("it is of another cluster than its name says")
    }
    let author = SnapshotAuthor(meta: head.meta)
    let index = author == nil ? nil : head.meta["Index"]?.int64Value
    return Candidate(name: name, time: head.time, cluster: cluster, author: author, index: index)
  }
}
