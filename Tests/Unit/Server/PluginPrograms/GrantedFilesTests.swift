import Files
import FolderFixture
import Glibc
import Primitives
import Testing

@testable import PluginPrograms

struct GrantedFilesTests {
  private let root: TemporaryFolder = TemporaryFolder()

  private func granted(listed: [String] = [], system: [String] = []) throws -> GrantedFiles {
    var settings = PluginSettings()
    settings.temporaryFolder = root["tmp"]
    settings.readablePaths = listed.map { root[$0] }
    settings.protectedPaths = [ProtectedPath(root["certs/key"], name: "the key")]
    let paths = system.map { root[$0] }
    return GrantedFiles(try ReadablePaths(settings, systemPaths: paths), listed: settings.readablePaths, system: paths)
  }

  private func replace(_ name: String) {
    root.write("new", "text")
    #expect(rename(root["new"], root[name]) == 0)
  }

  @Test func aReplacedOrNewFileIsFound() throws {
    replace("token")
    let (listed, absent) = (try granted(listed: ["token"]), try granted(system: ["hosts"]))
    #expect(listed.replacedPath(isThorough: true) == nil && absent.replacedPath(isThorough: true) == nil)
    for name in ["token", "hosts"] { replace(name) }
    #expect(listed.replacedPath(isThorough: false) == root["token"])
    #expect(absent.replacedPath(isThorough: true) == root["hosts"])
  }

  @Test func aLinkIntoAReadableFolderNeedsNoNewProcessUntilAFileReplacesIt() throws {
    try Folder.create(root["resolve"])
    replace("resolve/conf")
    #expect(symlink(root["resolve/conf"], root["conf"]) == 0)
    let files = try granted(system: ["conf", "resolve"])
    replace("resolve/conf")
    #expect(files.replacedPath(isThorough: true) == nil)
    let later = try granted(system: ["conf", "resolve"])
    replace("conf")
    #expect(later.replacedPath(isThorough: true) == root["conf"])
  }

  @Test func aFileBesideAProtectedOneHasARuleOfItsOwn() throws {
    try Folder.create(root["certs"])
    for name in ["certs/key", "certs/bundle"] { replace(name) }
    let files = try granted(system: ["certs"])
    #expect(files.replacedPath(isThorough: true) == nil)
    replace("certs/bundle")
    #expect(files.replacedPath(isThorough: true)?.hasSuffix("certs/bundle") == true)
  }
}
