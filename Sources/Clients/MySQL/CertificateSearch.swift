internal import Primitives

/// The verified certificates of the servers at one address.
///
/// Behind a load balancer, the connection that is used may reach another server than the one that was verified. Each
/// round verifies twice as many connections as the one before, so it also meets servers that take turns.
struct CertificateSearch {
  private static let maxRounds = 6
  /// Connections fail for another reason if so many rounds in a row find no new certificate.
  private static let maxRoundsInVain = 2

  private(set) var fingerprints: [String] = []
  private var rounds = 0
  private var roundsInVain = 0

  var mayFindMore: Bool { rounds < Self.maxRounds && roundsInVain < Self.maxRoundsInVain }

  /// - Parameter verify: opens a connection, and returns the fingerprint of its verified certificate.
  mutating func verifyMore(_ verify: () throws(MySQLError) -> String) throws(MySQLError) {
    let known = fingerprints.count
    for _ in 0..<(1 << rounds) {
      let fingerprint = try verify()
      if !fingerprints.contains(fingerprint) { fingerprints.append(fingerprint) }
    }
    rounds += 1
    roundsInVain = fingerprints.count > known ? 0 : roundsInVain + 1
  }
}
