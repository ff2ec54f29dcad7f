import ClusterFixture
import Files
import KubernetesClient
import Primitives
import SecretMemory
import ServerLogging
import Testing
import X509

@testable import PodCertificates

@Suite struct PodCertificateTests {
  private struct NoKey: Error {}

  private static let secret = ObjectName(namespace: "coffer", name: "coffer-ca")

  private func authority(_ cluster: SimulatedCluster, key: String?) throws -> Certificate {
    var sealKey: (@Sendable () throws -> SecretBytes)?
    if let key { sealKey = { SecretBytes(copying: key.utf8) } }
    return try PodAuthority(cluster, secret: Self.secret, sealKey: sealKey)
      .issuer(now: WallClock.system.now(), random: .system, isUnsealed: true).certificate
  }

  @Test func theSameSealKeyGivesTheSameAuthorityInAnotherCluster() throws {
    let keys = try ["saved", "saved\n", "other", nil].map { try authority(SimulatedCluster(), key: $0).publicKey }
    #expect(keys[0] == keys[1] && Set(keys).count == 3)
  }

  @Test func theAuthorityStaysWhenTheSealChanges() throws {
    let cluster = SimulatedCluster()
    #expect(try authority(cluster, key: "first").der == authority(cluster, key: nil).der)
  }

  @Test func aPodBeginsWithAStandInAndRenewsItsCertificate() throws {
    let folder = "/tmp/coffer-certificate-" + Hex.encode(RandomSource.system.bytes(8))
    try Folder.create(folder)
    defer { Folder.removeTree(folder) }
    let (hasKey, time, log) = (Locked(false), Locked(Timestamp(seconds: 1_800_000_000)), LogSink.silent.logger("test"))
    let authority = PodAuthority(SimulatedCluster(), secret: Self.secret) {
      guard hasKey.withLock({ $0 }) else { throw NoKey() }
      return SecretBytes(copying: "key".utf8)
    }
    let pod = PodCertificate(
      authority, folder: folder, names: ["coffer"], clock: WallClock { time.withLock { $0 } }, random: .system)
    func read(_ name: String) throws -> Certificate {
      try #require(try Certificate.all(pem: File.text(folder + "/" + name, upTo: 9999) ?? "").first)
    }
    try pod.prepare(log: log)
    #expect(try !pod.isTrusted && read("tls.crt").alternativeNames.dnsNames == ["coffer"])
    hasKey.withLock { $0 = true }
    // The key may be a wrong one until it has opened the data.
    pod.maintain(log: log, isUnsealed: false)
    #expect(!pod.isTrusted)
    var serials: Set<[UInt8]> = []
    for days in [0, 1, 40, 400, -1000] as [Int64] {
      let now = time.withLock { time in
        time = time + .hours(24 * days)
        return time
      }
      pod.maintain(log: log, isUnsealed: true)
      let certificate = try read("tls.crt")
      #expect(certificate.notBefore < now && certificate.notAfter > now + .hours(24 * 59))
      #expect(try certificate.authorityKeyID == read("ca.crt").subjectKeyID)
      serials.insert(certificate.der)
    }
    #expect(pod.isTrusted && serials.count == 4)
  }
}
