internal import Injector
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation

/// The paths on the server that a resource or an agent requests.
package struct UsedSecrets: Sendable, Equatable {
  /// For each secret, the places that are tried. A folder ends with `/*`.
  var places: [[String]] = []
  /// False if there can be more, such as those of a template in a file.
  package internal(set) var isComplete = true

  package var paths: [String] { places.compactMap(\.first) }

  /// The place of the secret or folder that a person asks for. The `data/` of version 2 of the KV engine is optional,
  /// as it is for commands and templates.
  /// - Parameter wanted: a folder ends with `/`.
  func place(of wanted: String) -> String? {
    let isFolder = wanted.hasSuffix("/")
    let asked = Self.segments(wanted)
    return places.joined().first { place in
      let isSearch = place.hasSuffix("/*")
      let used = Array(Self.segments(place).dropLast(isSearch ? 1 : 0))
      let pairs = Self.spellings(used).map { ($0, asked) } + Self.spellings(asked).map { (used, $0) }
      return pairs.contains { used, asked in
        used == asked || isFolder && used.starts(with: asked) || isSearch && asked.starts(with: used)
      }
    }
  }

  /// The place that is one of these paths, or a search that includes one.
  func place(among paths: [String]) -> String? {
    let asked = paths.map(Self.segments)
    return places.joined().first { place in
      let used = Self.segments(place)
      return asked.contains { place.hasSuffix("/*") ? $0.starts(with: used.dropLast()) : $0 == used }
    }
  }

  /// Only the server knows where the mount ends.
  private static func spellings(_ path: [[UInt8]]) -> [[[UInt8]]] {
    guard let area = path.dropFirst().firstIndex(of: Array("data".utf8)) else { return [path] }
    return [path, Array(path[..<area] + path[(area + 1)...])]
  }

  private static func segments(_ path: String) -> [[UInt8]] {
    path.utf8.split(separator: UInt8(ascii: "/")).map(Array.init)
  }
}

extension UsedSecrets {
  /// Those of the agent of a pod or workload; nil if it asks for none.
  init?(agentOf object: KubernetesObject) {
    do throws(InjectionError) {
      guard let pod = try PodSecrets(.object(object.json)) else {
        guard try PodSecrets.obstacle(.object(object.json)) == .ownConfiguration else { return nil }
        isComplete = false
        return
      }
      let paths = pod.calls.map { ServerRequest.completePath($0.path, in: pod.namespace) }
      for path in paths where !places.contains([path]) { places.append([path]) }
      isComplete = pod.templates.allSatisfy { $0.gap == nil && $0.problem == nil }
    } catch { isComplete = false }
  }
}
