import Files
import FolderFixture
import Glibc
import Primitives
import Testing
import TimeFixture

@testable import PluginPrograms

@Suite(.enabled(if: Installation.compiler != nil && Installation.landlockVersion > 0)) struct ConfinementTests {
  private static let versions: [Int32] = [1, Installation.landlockVersion]
  private static let refusedByLandlock: Set<String> = [
    "read", "write", "list", "create", "mkdir", "bind", "remove", "move", "write-listed", "write-program",
    "read-neighbour", "environ", "memory", "cmdline", "other-folder",
  ]

  @Test(arguments: versions, [false, true]) func ordinaryWorkIsAllowed(version: Int32, isStatic: Bool) throws {
    let outcomes = try withoutRoot {
      let installation = try Installation(program: isStatic ? Installation.staticProbe : Installation.probe)
      installation.landlock = .version(version)
      return try installation.start("allowed", installation.root.path).outcomes()
    }
    #expect(outcomes.count == 14)
    #expect(outcomes.filter { $0.value != "ok" } == [:])
  }

  @Test(arguments: versions) func eachForbiddenAccessIsRefused(version: Int32) throws {
    let (outcomes, files, otherHasEnded) = try withoutRoot {
      let installation = try Installation()
      installation.landlock = .version(version)
      let other = try installation.start()
      let outcomes = try installation.start("forbidden", installation.root.path, "\(other.program.id)").outcomes()
      let files = ["key", "listed/file"].map(installation.root.read)
      return (outcomes, files, other.program.waitForExit(until: Deadline(after: .zero)))
    }
    #expect(outcomes.count == 46)
    for (name, outcome) in outcomes {
      let expected = Self.refusedByLandlock.contains(name) ? ["EACCES", "EXDEV", "ETXTBSY"] : ["ENOSYS"]
      #expect(expected.contains(outcome), "\(name)")
    }
    #expect(files == ["secret", "text"])
    #expect(!otherHasEnded)
  }

  @Test func theFilterStaysWithoutLandlock() throws {
    let outcomes = try withoutRoot {
      let installation = try Installation()
      installation.landlock = .missing
      installation.settings.allowsMissingLandlock = true
      let other = try installation.start()
      return try installation.start("forbidden", installation.root.path, "\(other.program.id)").outcomes()
    }
    #expect(outcomes["read"] == "ok")
    #expect(outcomes.filter { !Self.refusedByLandlock.contains($0.key) && $0.value != "ENOSYS" } == [:])
  }

  @Test(.enabled(if: Installation.landlockVersion >= 9)) func aNewLandlockClosesOtherUnixSockets() throws {
    let outcomes = try withoutRoot {
      let installation = try Installation()
      let other = try installation.start("listen")
      return try [other.outcomes(), installation.start("connect", other.folder.path + "/socket").outcomes()]
    }
    #expect(outcomes == [["listen": "ok"], ["connect": "EACCES"]])
  }

  @Test func aPluginInheritsNothing() throws {
    let installation = try Installation()
    let inheritable = open(installation.root["key"], O_RDONLY)
    defer { close(inheritable) }
    let started = try installation.start("describe", variables: ["A=1", "B=2"])
    #expect(try started.firstLine() == "\(started.folder.path) - 0 1 2 A=1 B=2")
    #expect(getsid(started.program.id) == started.program.id)
    let status = try #require(File.text("/proc/\(started.program.id)/status", upTo: 1 << 16))
    for set in ["CapInh", "CapPrm", "CapEff", "CapAmb", "SigIgn"] {
      #expect(status.contains("\(set):\t0000000000000000"))
    }
    #expect(status.contains("NoNewPrivs:\t1"))
  }

  @Test(arguments: ["wait", "end-first-thread"]) func aPluginDiesWithTheThreadThatForkedIt(task: String) throws {
    let installation = try Installation()
    let request = SandboxRequest(
      program: try PluginDirectory(installation.settings).open("probe", sha256: installation.sha256), arguments: [task],
      variables: [], folder: try installation.programs.makeFolder(), readable: try ReadablePaths(installation.settings),
      landlockVersion: 1)
    let id = Locked<Int32?>(nil)
    let hasStarted = eventually {
      BackgroundThread {
        guard let child = try? request.fork() else { return }
        defer { for pipe in [child.report, child.output, child.errors] { close(pipe) } }
        let deadline = Deadline(after: .hangLimit)
        if request.failure(of: child, until: deadline) == nil, deadline.wait(for: POLLIN, on: child.output) {
          id.withLock { $0 = child.id }
        }
      }?.join()
      return id.withLock { $0 != nil }
    }
    try #require(hasStarted)
    #expect(ProgramExit(reaping: try #require(id.withLock { $0 })).description == "it was killed by signal 9")
  }
}
