import Files
import Glibc
import Primitives
import Testing

@testable import VaultMigration

@Suite struct VaultVolumeTests {
  private static func role(
    _ members: [String], _ name: String, firstPod: String? = nil, hostname: String = "", hasPeers: Bool = true
  ) -> VaultVolumeRole {
    VaultVolumeRole(members: members, name: name, firstPod: firstPod, hostname: hostname, hasPeers: hasPeers)
  }

  @Test func oneNodeConverts() {
    #expect(Self.role(["a", "b", "c"], "a") == .converts)
    #expect(Self.role(["a", "b", "c"], "b") == .joins("a"))
    // Without other nodes in its configuration, a node is on its own.
    #expect(Self.role(["a", "b", "c"], "b", hasPeers: false) == .converts)
    #expect(Self.role(["b"], "new-name") == .converts)
    #expect(Self.role([], "b") == .converts)
  }

  @Test func theFirstPodConverts() {
    #expect(Self.role(["x", "y"], "y", firstPod: "vault-0", hostname: "vault-0") == .converts)
    #expect(Self.role(["x", "y"], "x", firstPod: "vault-0", hostname: "vault-1") == .joins("vault-0"))
    #expect(Self.role([], "", firstPod: "vault-0", hostname: "vault-0", hasPeers: false) == .converts)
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
    let folder = "/tmp/vault-volume-\(getpid())-\(RandomSource.system.below(1 << 30))"
    for name in ["", "/core", "/core/cluster", "/sys", "/log"] { mkdir(folder + name, 0o700) }
    for name in ["core/_keyring", "core/_seal-config", "sys/_a", "log/1"] { write("x", to: folder + "/" + name) }
    write("first", to: folder + "/core/cluster/_feature-flags")
    return folder
  }

  private func write(_ text: String, to path: String) {
    guard let file = fopen(path, "w") else { return }
    defer { fclose(file) }
    fputs("{\"Value\":\"\(Base64.encode(text.utf8))\"}", file)
  }

  @Test func noticesThatVaultHasRunAgain() throws {
    let folder = makeFolder()
    defer { Files.Folder.removeTree(folder) }
    let before = try #require(try VaultVolume(folder: folder))
    #expect(before.format == .file)
    #expect(before.convertedPosition == nil)
    try before.markConverted()
    #expect(before.convertedPosition == before.position)
    write("second", to: folder + "/core/cluster/_feature-flags")
    let after = try #require(try VaultVolume(folder: folder))
    #expect(after.position.isNewer(than: try #require(after.convertedPosition)))
  }

  @Test func deletesOnlyTheOldData() throws {
    let folder = makeFolder()
    defer { Files.Folder.removeTree(folder) }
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
    defer { Files.Folder.removeTree(folder) }
    unlink(folder + "/core/_seal-config")
    #expect(try VaultVolume(folder: folder) == nil)
  }
}
