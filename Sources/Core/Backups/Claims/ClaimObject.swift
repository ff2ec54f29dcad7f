internal import Kernel
internal import Primitives

/// An object of the claim protocol. Its name says all, and its content only authenticates that.
struct ClaimObject: Sendable, Hashable {
  enum Kind: String, Sendable, CaseIterable {
    /// The server wants to take over.
    case claim
    /// Another server is alive, and refuses that claim.
    case objection
    /// The server has taken over, so all earlier ones are replaced.
    case record
  }

  let kind: Kind
  let server: ServerID

  init(_ kind: Kind, _ server: ServerID) {
    self.kind = kind
    self.server = server
  }

  /// - Parameter tag: see `SnapshotName.tag`.
  static func prefix(ofCluster tag: String) -> String { "claims/\(tag)-" }

  init?(name: String, ofCluster tag: String) {
    guard let parts = name.after(prefix: Self.prefix(ofCluster: tag))?.utf8.split(separator: UInt8(ascii: ".")),
      parts.count == 2, let server = ServerID(String(decoding: parts[0], as: UTF8.self)),
      let kind = Kind(rawValue: String(decoding: parts[1], as: UTF8.self))
    else { return nil }
    self.init(kind, server)
    guard self.name(ofCluster: tag) == name else { return nil }
  }

  func name(ofCluster tag: String) -> String { "\(Self.prefix(ofCluster: tag))\(server).\(kind.rawValue)" }
}

/// What a look has found in a folder.
struct ClaimListing: Sendable {
  /// A server with the cluster's keys leaves out objections and records that are not authentic.
  var objects: Set<ClaimObject> = []

  func has(_ kind: ClaimObject.Kind, _ server: ServerID) -> Bool { objects.contains(ClaimObject(kind, server)) }

  var lastRecord: ServerID? { objects.filter { $0.kind == .record }.map(\.server).max() }

  /// The claims that are neither refused nor completed, the latest first.
  var openClaims: [ServerID] {
    objects.filter { $0.kind == .claim && !has(.objection, $0.server) && !has(.record, $0.server) }
      .map(\.server).sorted(by: >)
  }
}
