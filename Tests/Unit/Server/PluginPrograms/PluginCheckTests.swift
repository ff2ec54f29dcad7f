import ChildPrograms
import Files
import FolderFixture
import Glibc
import Primitives
import ProgramFixture
import Testing
import TimeFixture

@testable import PluginPrograms

@Suite struct PluginCheckTests {
  private let installation: Installation
  private var root: TemporaryFolder { installation.root }

  init() throws { installation = try Installation(program: [0x7F] + "ELF".utf8) }

  @Test func aCommandIsAProgramDirectlyInTheFolder() throws {
    try Folder.create(root["plugins/inner"])
    for name in ["outside", "plugins/inner/deep"] { link(root["plugins/probe"], root[name]) }
    for (name, target) in [("alias", "probe"), ("out", "../outside"), ("down", "inner/deep")] {
      symlink(target, root["plugins/\(name)"])
    }
    mkfifo(root["plugins/pipe"], 0o700)
    root.write("plugins/script", "#!/bin/sh", mode: 0o755)
    root.write("plugins/changed", "\u{7F}ELF2", mode: 0o755)
    #expect(installation.refusal() == "" && installation.refusal("alias") == "")
    let refusals = [
      "": "must be the name", "../outside": "must be the name", "inner/deep": "must be the name",
      "probe\0": "must be the name", "..": "does not lead", ".": "does not lead", "out": "does not lead",
      "down": "does not lead", "missing": "cannot find", "inner": "not a regular file", "pipe": "not a regular file",
      "neighbour": "not executable", "script": "scripts cannot", "changed": "does not have the checksum",
    ]
    for (command, text) in refusals { #expect(installation.refusal(command).contains(text), "\(command)") }
  }

  @Test func theFolderMustBeSetAndSound() {
    for (folder, text) in [
      (nil, "set plugin_directory"), (root["none"], "No such file"), (root["key"], "not a folder"),
    ] {
      installation.settings.folder = folder
      #expect(installation.refusal().contains(text))
    }
  }

  @Test func nothingMayBeWrittenInTheFolder() {
    symlink("plugins/data", root["data"])
    installation.settings.protectedPaths = [ProtectedPath(root["data"], name: "the data folder", kind: .written)]
    #expect(installation.refusal().contains("the data folder (\(root["data"])) lies in plugin_directory"))
    installation.settings.protectedPaths = []
    installation.settings.temporaryFolder = root["plugins"]
    #expect(installation.refusal().contains("plugin_tmpdir"))
  }

  @Test func pathsThatChangeAreAskedForAtEachCheck() throws {
    let programs = installation.programs
    let paths = Locked<[ProtectedPath]>([])
    programs.alsoProtect { paths.withLock { $0 } }
    try programs.check(command: "probe", sha256: installation.sha256)
    for name in ["plugins/audit.log", "listed/audit.log"] {
      let file = ProtectedPath(root[name], name: "an audit file", kind: .written)
      #expect(programs.conflict(with: file) != nil)
      paths.withLock { $0 = [file] }
      #expect(throws: PluginStartError.self) { try programs.check(command: "probe", sha256: installation.sha256) }
    }
    #expect(programs.conflict(with: ProtectedPath(root["plugins.log"], name: "", kind: .written)) == nil)
  }

  @Test(.enabled(if: geteuid() == 0 && isInstalled("setcap"))) func fileCapabilitiesAreRefused() throws {
    _ = try ChildProgram(["setcap", "cap_ipc_lock=+ep", root["plugins/probe"]]).run(atMost: .hangLimit)
    #expect(installation.refusal().contains("setcap -r"))
  }

  @Test func ownerAndPermissionsAreEnforced() {
    installation.settings.fileOwner = geteuid()
    installation.settings.maxFilePermissions = 0o755
    #expect(installation.refusal() == "")
    installation.settings.maxFilePermissions = 0o750
    #expect(installation.refusal().contains("probe has the mode 0755"))
    installation.settings.fileOwner = geteuid() + 1
    #expect(installation.refusal().contains("plugin_file_uid"))
  }

  @Test func aMissingLandlockNeedsTheSetting() {
    for (support, text) in [(LandlockSupport.missing, "plugin_allow_without_landlock"), (.fatal, "SystemCallFilter=")] {
      installation.landlock = support
      installation.settings.allowsMissingLandlock = false
      #expect(installation.refusal().contains(text))
      installation.settings.allowsMissingLandlock = true
      #expect(installation.refusal() == "")
    }
  }

  @Test func readablePathsNeverOverlapProtectedOnes() throws {
    try Folder.create(root["data"])
    installation.settings.protectedPaths.append(ProtectedPath(root["data"], name: "the data", kind: .written))
    symlink("data", root["link"])
    link(root["key"], root["hard"])
    let own = ["key", "hard", "data", "data/new", "link/raft", "listed/../data", "tmp", ""].map { root[$0] }
    for path in own + ["/", "/proc/1", "/dev", "relative"] {
      installation.settings.readablePaths = [path]
      #expect(installation.refusal().hasPrefix("plugin_readable_paths has"), "\(path)")
    }
    installation.settings.readablePaths = [root["data2"], root["later"]]
    #expect(installation.refusal() == "")
    symlink("key", root["later"])
    #expect(installation.refusal().contains("the key"))
  }

  @Test func aTokenIsReadableOnlyIfItIsListedItself() throws {
    installation.settings.protectedPaths = [ProtectedPath(root["run/account"], name: "it", kind: .readableIfListed)]
    for (path, isAllowed) in [("run/account", true), ("run/account/token", true), ("run", false)] {
      installation.settings.readablePaths = [root[path]]
      #expect(installation.refusal().isEmpty == isAllowed)
    }
    installation.settings.protectedPaths.append(ProtectedPath(root["run/account/token"], name: "a seal's token"))
    installation.settings.readablePaths = [root["run/account"]]
    #expect(installation.refusal().contains("a seal's token"))
  }

  @Test func protectedFilesAreLeftOutOfTheSystemsPaths() throws {
    for name in ["certs", "certs/private", "data", "data/lib"] { try Folder.create(root[name]) }
    for name in ["certs/ca.pem", "certs/private/tls.key", "certs/private/tls.crt"] { root.write(name, "") }
    symlink("private", root["certs/link"])
    installation.settings.protectedPaths = ["certs/private/tls.key", "data"].map { ProtectedPath(root[$0], name: "") }
    let paths = try ReadablePaths(installation.settings, systemPaths: ["certs", "data/lib", "listed"].map { root[$0] })
    #expect(paths.system.sorted() == ["certs/ca.pem", "certs/private/tls.crt", "listed"].map { root[$0] })
  }
}
