import Files
import FolderFixture
import Glibc
import Primitives
import Testing
import VaultData

@testable import VaultMigration

@Suite struct VaultVolumeTests {
  private let temporary: TemporaryFolder = .init()

  /// - Parameter members: names, each with the host of its address after a `@`. One with a `?` has no vote.
  private static func role(
    _ members: [String], _ names: String..., host: String = "other", firstPod: String? = nil, hostname: String = ""
  ) -> VaultVolumeRole {
    let stored = members.map { text in
      let parts = text.split(separator: "@").map { String($0) }
      return RaftNodeState.Member(name: parts[0], address: (parts.last ?? "") + ":8201", votes: !text.hasPrefix("?"))
    }
    return VaultVolumeRole(
      members: stored, names: names, clusterAddress: "https://\(host):8201", firstPod: firstPod, hostname: hostname)
  }

  @Test func oneNodeConverts() {
    #expect(Self.role(["a", "b", "c"], "a") == .converts)
    #expect(Self.role(["a", "b", "c"], "b") == .joins("a"))
    #expect(Self.role(["?a", "b", "c"], "b") == .converts)
    #expect(Self.role(["b"], "new-name") == .converts)
    #expect(Self.role([], "b") == .converts)
  }

  @Test func aNodeIsKnownByAnyOfItsNamesOrByItsAddress() {
    #expect(Self.role(["a", "b"], "new-name", "a") == .converts)
    #expect(Self.role(["a", "b"], "a", "b") == .joins("a"))
    #expect(Self.role(["a@one", "b@two"], host: "one") == .converts)
    #expect(Self.role(["a@one", "b@two"], host: "two") == .joins("a"))
    #expect(Self.role(["a@one", "b@one"], host: "one") == .unidentified(first: "a"))
    #expect(Self.role(["a", "b"], "new-name") == .unidentified(first: "a"))
  }

  @Test func theLowestPodConverts() {
    let pods = ["x@vault-1.vault-internal", "y@vault-0.vault-internal"]
    #expect(Self.role(pods, "y") == .converts)
    #expect(Self.role(pods, "x") == .joins("vault-0"))
    #expect(Self.role([], firstPod: "vault-0", hostname: "vault-0") == .converts)
    #expect(Self.role(["x", "y"], firstPod: "vault-0", hostname: "vault-1") == .joins("vault-0"))
  }

  @Test func oneOfTwoStatefulSetsConverts() {
    let pods = ["x@east-0.east-internal", "y@west-0.west-internal"]
    #expect(Self.role(pods, "x", firstPod: "east-0", hostname: "east-0") == .converts)
    #expect(Self.role(pods, "y", firstPod: "west-0", hostname: "west-0") == .joins("east-0"))
  }

  @Test func comparesPositions() throws {
    let old = try #require(VaultPosition("4:880"))
    #expect(old == .log(term: 4, index: 880))
    #expect(VaultPosition.log(term: 5, index: 2).isNewer(than: old))
    #expect(VaultPosition.log(term: 4, index: 881).isNewer(than: old))
    #expect(!old.isNewer(than: old))
    #expect(!VaultPosition.log(term: 3, index: 900).isNewer(than: old))
    let digest = String(repeating: "ab", count: 32)
    #expect(VaultPosition(digest)?.text == digest)
    #expect(VaultPosition.digest(digest).isNewer(than: .digest("other")))
    #expect(!VaultPosition.digest(digest).isNewer(than: .digest(digest)))
    for text in ["", "4", "4:", "4:5:6", "-1:2", String(repeating: "zz", count: 32)] {
      #expect(VaultPosition(text) == nil)
    }
  }

  /// The folder of `storage "file"` with an initialised Vault. The values are never decrypted here.
  private func makeFolder() -> String {
    let folder = temporary.path
    for name in ["/core", "/core/cluster", "/sys", "/log"] { mkdir(folder + name, 0o700) }
    for name in ["core/_keyring", "core/_seal-config", "sys/_a", "log/1"] { write("x", to: name) }
    write("first", to: "core/cluster/_feature-flags")
    return folder
  }

  private func write(_ text: String, to name: String) {
    temporary.write(name, "{\"Value\":\"\(Base64.encode(text.utf8))\"}")
  }

  @Test func noticesThatVaultHasRunAgain() throws {
    let folder = makeFolder()
    let before = try #require(try VaultVolume(folder: folder))
    #expect(before.format == .file)
    #expect(before.convertedPosition == nil)
    try before.markConverted()
    #expect(before.convertedPosition == before.position)
    write("second", to: "core/cluster/_feature-flags")
    let after = try #require(try VaultVolume(folder: folder))
    #expect(after.position.isNewer(than: try #require(after.convertedPosition)))
  }

  @Test func noticesEachChangeOfOpenBao() throws {
    let folder = makeFolder()
    let earlier = try #require(try VaultVolume(folder: folder))
    write("x", to: "core/_root-key")
    let before = try #require(try VaultVolume(folder: folder))
    #expect(earlier.program == .vault && before.program == .openBao)
    // Releases up to 0.3.0 have stored such a position for OpenBao, too.
    #expect(!before.isNewer(than: earlier.position))
    try before.markConverted()
    #expect(try VaultVolume(folder: folder)?.isNewer(than: before.position) == false)
    write("y", to: "sys/_a")
    #expect(try VaultVolume(folder: folder)?.isNewer(than: before.position) == true)
    // This is how an interrupted deletion leaves the files.
    unlink(folder + "/core/_seal-config")
    #expect(try VaultVolume(folder: folder)?.isNewer(than: before.position) == false)
  }

  @Test func deletesOnlyTheOldData() throws {
    let folder = makeFolder()
    let volume = try #require(try VaultVolume(folder: folder))
    try volume.markConverted()
    #expect(volume.exists)
    try volume.delete()
    #expect(!volume.exists)
    #expect((try? Files.Folder.names(in: folder)) == ["log"])
    #expect(try VaultVolume(folder: folder) == nil)
  }

  @Test func ignoresAVaultThatWasNeverInitialised() throws {
    let folder = makeFolder()
    unlink(folder + "/core/_seal-config")
    #expect(try VaultVolume(folder: folder) == nil)
  }
}
