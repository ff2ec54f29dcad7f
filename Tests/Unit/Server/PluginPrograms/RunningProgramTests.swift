import Files
import FolderFixture
import Glibc
import Primitives
import Testing
import TimeFixture

@testable import PluginPrograms

@Suite(.enabled(if: Installation.compiler != nil)) struct RunningProgramTests {
  @Test func anEarlyEndIsReportedWithTheLastLines() throws {
    let installation = try Installation()
    let started = try installation.start("exit")
    let text = "the plugin did not start: it ended with status 3; its last output was: first | no configuration"
    #expect(throws: PluginStartError(text)) { try started.firstLine() }
    #expect(eventually { started.exits.withLock { $0 } == ["it ended with status 3"] })
    #expect(started.lines.withLock { $0 } == ["first", "no configuration"])
    started.program.kill()
  }

  @Test func waitsEndAtTheirDeadlines() throws {
    let installation = try Installation()
    let started = try installation.start("silent")
    let soon = Deadline(after: .milliseconds(10))
    #expect(throws: PluginStartError.self) { try started.program.firstLine(until: soon) }
    #expect(!started.program.waitForExit(until: soon))
    try started.program.verifyUnchanged()
    started.program.kill()
    #expect(started.program.waitForExit(until: .never))
  }

  @Test func theLastReferenceKillsTheProgramAndRemovesItsFolder() throws {
    let installation = try Installation()
    let exits = try installation.start().exits
    #expect(eventually { exits.withLock { $0 } == ["it was killed by signal 9"] })
    #expect(try eventually { try Folder.names(in: installation.root["tmp"]).isEmpty })
  }

  @Test func aFloodNeitherBlocksNorFillsTheLog() throws {
    let installation = try Installation()
    let started = try installation.start("flood")
    #expect(throws: PluginStartError("the plugin's first line is longer than 16 kB")) { try started.firstLine() }
    #expect(eventually { started.exits.withLock { $0 } == ["it ended with status 0"] })
    let lines = started.lines.withLock { $0 }
    #expect(lines.first == " " + String(repeating: "x", count: ErrorLines.maxLineBytes - 1))
  }

  @Test func linesBeyondTheRateAreCounted() {
    let lines = Locked<[String]>([])
    var errorLines = ErrorLines { line in lines.withLock { $0.append(line) } }
    Array(String(repeating: "x\n", count: 250).utf8).withUnsafeBytes { errorLines.add($0) }
    errorLines.finish()
    let notice = #"{"@level":"info","@message":"50 lines were left out, because the plugin writes too many"}"#
    #expect(lines.withLock { $0.dropFirst(200) } == [notice])
  }

  @Test func aFileThatWasOverwrittenInPlaceIsNoticed() throws {
    let installation = try Installation()
    let started = try installation.start("exit")
    #expect(started.program.waitForExit(until: Deadline(after: .hangLimit)))
    installation.root.write("plugins/probe", Installation.probe + [0])
    #expect(throws: PluginStartError.self) { try started.program.verifyUnchanged() }
  }

  @Test func aFailedExecIsAnErrorOfTheStart() throws {
    let installation = try Installation(program: [0x7F] + "ELF of no machine".utf8)
    #expect { try installation.start() } throws: { "\($0)".contains("cannot execute the program: Exec format error") }
    #expect(throws: PluginStartError.self) { try installation.start("a\0b") }
  }

  @Test func aPluginIsKnownAsAPeerAlsoAfterItsEnd() throws {
    let installation = try Installation()
    let programs = installation.programs
    let started = try installation.start(with: programs)
    #expect(programs.mayBePlugin(process: started.program.id))
    started.program.kill()
    #expect(started.program.waitForExit(until: Deadline(after: .hangLimit)))
    for id in [started.program.id, nil, getpid(), .max] { #expect(programs.mayBePlugin(process: id)) }
    for id in [getppid(), 0] { #expect(!programs.mayBePlugin(process: id)) }
    #expect(!PluginPrograms(PluginSettings()).mayBePlugin(process: nil))
  }

  @Test func aFolderIsRemovedWhateverThePluginLeft() throws {
    let (mode, names, key) = try withoutRoot {
      let installation = try Installation()
      let started = try installation.start("litter")
      _ = try started.firstLine()
      symlink(installation.root.path, started.folder.path + "/link")
      let mode = File.status(started.folder.path).map { $0.st_mode & 0o777 }
      started.folder.remove()
      return (mode, try Folder.names(in: installation.root["tmp"]), installation.root.read("key"))
    }
    #expect(mode == 0o700 && names == [] && key == "secret")
  }

  @Test func onlyAbandonedFoldersAreCleanedUp() throws {
    let installation = try Installation()
    let ofOtherServer = try installation.programs.makeFolder()
    for name in ["coffer-plugin-abcdef", "other"] { try Folder.create(installation.root["tmp/\(name)"]) }
    installation.root.write("tmp/coffer-plugin-abcdef/file", "")
    symlink(installation.root["listed"], installation.root["tmp/coffer-plugin-linked"])
    let own = try installation.programs.makeFolder()
    #expect(!File.exists(installation.root["tmp/coffer-plugin-abcdef"]))
    for path in [own.path, ofOtherServer.path, installation.root["tmp/other"], installation.root["listed/file"]] {
      #expect(File.exists(path))
    }
    withExtendedLifetime((own, ofOtherServer)) {}
  }

  @Test func theTemporaryFolderMustExistAndBeShort() throws {
    let installation = try Installation()
    installation.settings.temporaryFolder = installation.root[String(repeating: "x", count: 60)]
    #expect { try installation.programs.makeFolder() } throws: { "\($0)".contains("set plugin_tmpdir to a folder") }
    try Folder.create(installation.settings.temporaryFolder)
    #expect { try installation.programs.makeFolder() } throws: { "\($0)".contains("too long") }
  }
}
