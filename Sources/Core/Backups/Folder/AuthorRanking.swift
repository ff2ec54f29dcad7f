internal import Kernel
internal import Primitives

/// Says whose snapshots a restore prefers.
///
/// A server that has taken over outranks all earlier ones. One that still claims ranks with the owner before it, so the
/// time decides between them, unless its claim has an objection.
struct AuthorRanking {
  private let owners: Set<ServerID>
  private let claims: ClaimListing

  /// - Parameter claims: they need not be authentic. Whoever can forge them could delete the snapshots instead.
  init(_ authors: [SnapshotAuthor], claims: ClaimListing) {
    owners = Set(authors.filter { $0.isOwner || claims.has(.record, $0.id) }.map(\.id))
    self.claims = claims
  }

  func isOwner(_ author: SnapshotAuthor) -> Bool { author.id == .original || owners.contains(author.id) }

  /// Negative for a copy, and higher for each later owner.
  func rank(of author: SnapshotAuthor) -> Int {
    if !owners.contains(author.id), claims.has(.objection, author.id) { return -1 }
    return owners.count { $0 != .original && $0 <= author.id }
  }
}
