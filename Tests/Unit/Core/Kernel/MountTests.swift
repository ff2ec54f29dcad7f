import EngineAPI
import JSONText
import KVEngine
import Primitives
import StorageAPI
import Testing

@testable import Kernel

struct MountTests {
  private func prefix(_ server: TestServer, _ path: String) throws -> String {
    try #require(server.node.state?.rootNamespace.mounts.mount(.secret, path)).entry.storagePrefix
  }

  @Test func nestedMountsAreRefused() throws {
    let server = try TestServer()
    server.enable("team/app", "kv")
    for path in ["team/app", "team/app/deep", "team"] {
      let response = server.send(.update, "sys/mounts/\(path)", #"{"type":"kv"}"#)
      #expect(response.status == 400, "\(path)")
      #expect(response.errors == ["path is already in use at team/app/"])
    }
    server.enable("team/application", "kv")
    server.enable("team/ap", "kv")
    for path in ["sys", "auth/a", "cubbyhole/deep", "identity", "audit/a"] {
      #expect(server.send(.update, "sys/mounts/\(path)", #"{"type":"kv"}"#).status == 400, "\(path)")
    }
  }

  @Test func moveKeepsDataAndAccessorAndFreesTheOldPath() throws {
    let server = try TestServer()
    server.enable("old", "kv")
    server.send(.update, "old/a", #"{"v":1}"#)
    let accessor = server.send(.read, "sys/mounts/old").data["accessor"]
    let move = server.send(.update, "sys/remount", #"{"from":"old","to":"new/deep"}"#)
    #expect(move.status == 200)
    let id = try #require(move.data["migration_id"]?.stringValue)
    #expect(server.send(.read, "sys/remount/status/\(id)").data["migration_info"]?["status"] == "success")
    for _ in 0..<2 {
      #expect(server.send(.read, "old/a").status == 404)
      #expect(server.send(.read, "new/deep/a").data["v"] == 1)
      #expect(server.send(.read, "sys/mounts/new/deep").data["accessor"] == accessor)
      try server.restart()
    }
    server.enable("old", "kv")
    #expect(server.send(.read, "old/a").status == 404)
  }

  /// The conflicting mount that is found first depends on hashing, so try many names.
  @Test func moveCannotCreateNestedMounts() throws {
    let server = try TestServer()
    for name in 0..<12 {
      let top = "top\(name)"
      for path in ["\(top)/a", "\(top)/b", "\(top)/c"] { server.enable(path, "kv") }
      let up = server.send(.update, "sys/remount", #"{"from":"\#(top)/a","to":"\#(top)"}"#)
      #expect(up.status == 400)
      let down = server.send(.update, "sys/remount", #"{"from":"\#(top)/a","to":"\#(top)/b/deep"}"#)
      #expect(down.status == 400)
      #expect(server.send(.update, "sys/remount", #"{"from":"\#(top)/a","to":"\#(top)/a"}"#).status == 400)
    }
    server.enable("alone/a", "kv")
    #expect(server.send(.update, "sys/remount", #"{"from":"alone/a","to":"alone"}"#).status == 200)
  }

  @Test(arguments: ["1", "2"]) func disablingDeletesAllDataOfTheMount(version: String) throws {
    let server = try TestServer()
    server.enable("gone", "kv", options: #"{"version":"\#(version)"}"#)
    server.enable("kept", "kv", options: #"{"version":"\#(version)"}"#)
    let folder = version == "1" ? "" : "data/"
    for key in ["a", "deep/b", "deep/er/c"] {
      for mount in ["gone", "kept"] {
        let response = server.send(.update, "\(mount)/\(folder)\(key)", #"{"data":{"v":1}}"#)
        #expect(response.status < 300, "\(response.text)")
      }
    }
    let gone = try prefix(server, "gone/")
    let kept = try prefix(server, "kept/")
    let keptKeys = try server.disk.keys(kept)
    #expect(try !server.disk.keys(gone).isEmpty)
    #expect(!keptKeys.isEmpty)
    #expect(server.send(.delete, "sys/mounts/gone").status == 204)
    #expect(try server.disk.keys(gone).isEmpty)
    #expect(try server.disk.keys(kept) == keptKeys)
    try server.restart()
    #expect(server.send(.read, "gone/a").status == 404)
    #expect(server.send(.read, "kept/\(folder)deep/b").status == 200)
  }

  @Test func mountWorksAfterAFailedDeletion() throws {
    let server = try TestServer()
    server.enable("secret", "kv")
    server.send(.update, "secret/a", #"{"v":1}"#)
    server.disk.failAfter(commits: 0)
    #expect(server.send(.delete, "sys/mounts/secret").status >= 500)
    #expect(server.send(.update, "sys/remount", #"{"from":"secret","to":"other"}"#).status >= 500)
    #expect(server.send(.update, "sys/mounts/more", #"{"type":"kv"}"#).status >= 500)
    #expect(server.send(.update, "sys/mounts/secret/tune", #"{"description":"new"}"#).status >= 500)
    server.disk.failAfter(commits: nil)
    for _ in 0..<2 {
      #expect(server.send(.read, "secret/a").data["v"] == 1)
      #expect(server.send(.read, "other/a").status == 404)
      #expect(server.send(.read, "sys/mounts/more").status == 400)
      #expect(server.send(.read, "sys/mounts/secret").data["description"] == "")
      try server.restart()
    }
  }

  @Test func interruptedUpgradeToVersion2LosesNothing() throws {
    func begin() throws -> TestServer {
      let server = try TestServer()
      server.enable("secret", "kv")
      for key in ["a", "deep/b", "deep/er/c", "z"] { server.send(.update, "secret/\(key)", #"{"v":"\#(key)"}"#) }
      return server
    }
    let tune = #"{"options":{"version":"2"}}"#
    let whole = try begin()
    let before = whole.disk.commits
    let response = whole.send(.update, "sys/mounts/secret/tune", tune)
    let commits = whole.disk.commits - before
    #expect(response.status == 200)
    #expect(response.warnings?.count == 1)
    #expect(whole.send(.read, "secret/data/a").data["data"]?["v"] == "a")
    #expect(whole.send(.update, "sys/mounts/secret/tune", #"{"options":{"version":"1"}}"#).status == 400)
    #expect(commits > 2)

    for survived in 0..<commits {
      for restarts in [true, false] {
        let server = try begin()
        server.disk.failAfter(commits: survived)
        #expect(server.send(.update, "sys/mounts/secret/tune", tune).status >= 500)
        server.disk.failAfter(commits: nil)
        if restarts { try server.restart() }
        // Repeats the tuning if it was lost. Otherwise this changes nothing.
        #expect(server.send(.update, "sys/mounts/secret/tune", tune).status < 300)
        for key in ["a", "deep/b", "deep/er/c", "z"] {
          let read = server.send(.read, "secret/data/\(key)")
          #expect(
            read.data["data"]?["v"]?.stringValue == key,
            "after commit \(survived), \(restarts ? "restarted" : "running"): \(read.text)")
        }
      }
    }
  }

  @Test func mountsOfUnknownEnginesAreKept() throws {
    let server = try TestServer()
    server.enable("secret", "kv")
    server.enable("other", "lock")
    server.send(.update, "secret/a", #"{"v":1}"#)
    let keys = try server.disk.keys(try prefix(server, "secret/"))
    try server.restart(engines: TestServer.engines.filter { $0.name != "kv" })
    #expect(server.send(.read, "secret/a").status == 501)
    #expect(server.send(.read, "sys/mounts").data["other/"] != nil)
    // No other mount can use the path, so the mount can work again later.
    for path in ["secret", "secret/deep"] {
      #expect(server.send(.update, "sys/mounts/\(path)", #"{"type":"lock"}"#).status == 400)
    }
    #expect(server.send(.update, "sys/remount", #"{"from":"other","to":"secret"}"#).status == 400)
    #expect(try !keys.isEmpty && StringSet(server.disk.keys()).isSuperset(of: keys))
    try server.restart()
    #expect(server.send(.read, "secret/a").data["v"] == 1)
  }

  @Test func tunedTTLsRespectTheLimits() throws {
    let server = try TestServer()
    server.enable("secret", "kv")
    let tune = "sys/mounts/secret/tune"
    #expect(server.send(.update, tune, #"{"default_lease_ttl":"1h","max_lease_ttl":"2h"}"#).status == 204)
    #expect(server.send(.update, tune, #"{"default_lease_ttl":"3h"}"#).status == 400)
    server.send(.update, "secret/a", #"{"v":1}"#)
    for _ in 0..<2 {
      #expect(server.send(.read, tune).data["default_lease_ttl"] == 3600)
      #expect(server.send(.read, "secret/a").json["lease_duration"] == 3600)
      try server.restart()
    }
  }
}
