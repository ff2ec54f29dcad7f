import EngineAPI
import JSONText
import Primitives
import Testing

@testable import Kernel

/// Performs random mount operations and compares the result with a simple model.
struct MountModelTests {
  /// The content of one mount.
  private struct Model {
    var description = ""
    var secrets: StringMap<Int> = [:]
  }

  private static let paths = ["a", "ab", "a/b", "a/b/c", "c", "c/d"]
  private static let keys = ["x", "x/y", "z"]

  private static func lies(_ a: String, in b: String) -> Bool { a == b || a.hasPrefix(b + "/") }

  private static func isFree(_ path: String, _ mounts: StringMap<Model>, but moved: String? = nil) -> Bool {
    mounts.keys.allSatisfy { $0 == moved || (!lies(path, in: $0) && !lies($0, in: path)) }
  }

  @Test(arguments: 1...6) func mountsMatchAModel(seed: Int) throws {
    let server = try TestServer(seed: UInt64(seed))
    let dice = RandomSource.seeded(UInt64(seed) &* 7919)
    func pick(_ from: [String]) -> String { from[Int(dice.below(UInt64(from.count)))] }
    var mounts: StringMap<Model> = [:]

    for step in 0..<150 {
      let path = pick(Self.paths)
      let key = pick(Self.keys)
      switch dice.below(12) {
      case 0, 1, 2:
        let isFree = Self.isFree(path, mounts)
        let response = server.send(.update, "sys/mounts/\(path)", #"{"type":"kv"}"#)
        #expect(response.status == (isFree ? 204 : 400), "step \(step): enabling \(path): \(response.text)")
        if isFree { mounts[path] = Model() }
      case 3:
        let target = pick(Self.paths)
        let isMoved = mounts[path] != nil && path != target && Self.isFree(target, mounts, but: path)
        let response = server.send(.update, "sys/remount", #"{"from":"\#(path)","to":"\#(target)"}"#)
        #expect(response.status == (isMoved ? 200 : 400), "step \(step): \(path) to \(target): \(response.text)")
        if isMoved { mounts[target] = mounts.removeValue(forKey: path) }
      case 4:
        #expect(server.send(.delete, "sys/mounts/\(path)").status == 204)
        mounts[path] = nil
      case 5:
        let response = server.send(.update, "sys/mounts/\(path)/tune", #"{"description":"d\#(step)"}"#)
        #expect(response.status == (mounts[path] == nil ? 400 : 204), "step \(step): tuning \(path): \(response.text)")
        mounts[path]?.description = "d\(step)"
      case 6: try server.restart()
      case 7:
        // The path may belong to a mount above the intended one.
        let holder = mounts.keys.first { Self.lies("\(path)/\(key)", in: $0) }
        let response = server.send(.delete, "\(path)/\(key)")
        let rest = holder.map { String("\(path)/\(key)".dropFirst($0.count + 1)) }
        if let holder, let rest, !rest.isEmpty { mounts[holder]?.secrets[rest] = nil }
        if holder == nil { #expect(response.status == 404) }
      default:
        let full = "\(path)/\(key)"
        let holder = mounts.keys.first { Self.lies(full, in: $0) }
        let rest = holder.map { String(full.dropFirst($0.count + 1)) } ?? ""
        let response = server.send(.update, full, #"{"v":\#(step)}"#)
        let isTaken = holder != nil && !rest.isEmpty
        #expect((response.status == 204) == isTaken, "step \(step): writing \(full): \(response.text)")
        if let holder, isTaken { mounts[holder]?.secrets[rest] = step }
      }
      try check(mounts, server, "seed \(seed), step \(step)")
    }
  }

  private func check(_ mounts: StringMap<Model>, _ server: TestServer, _ place: String) throws {
    let shown = server.send(.read, "sys/mounts").data.objectValue ?? [:]
    let builtin: Set = ["sys/", "cubbyhole/", "identity/"]
    #expect(StringSet(shown.names).subtracting(builtin) == StringSet(mounts.keys.map { $0 + "/" }), "\(place)")
    for (path, model) in mounts {
      #expect(shown[path + "/"]?["description"]?.stringValue == model.description, "\(place)")
      for (key, value) in model.secrets {
        #expect(server.send(.read, "\(path)/\(key)").data["v"]?.int64Value == Int64(value), "\(place): \(path)/\(key)")
      }
    }
    // Nothing remains of the disabled mounts, and no key has a wrong prefix.
    let secrets = mounts.values.map(\.secrets.count).reduce(0, +)
    let stored = try server.disk.keys("logical/").filter { $0.contains("/s/") }
    #expect(stored.count == secrets, "\(place)")
  }
}
