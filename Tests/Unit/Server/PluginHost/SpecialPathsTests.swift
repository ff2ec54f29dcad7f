import Primitives
import Protobuf
import Testing

@testable import PluginHost

struct SpecialPathsTests {
  private func paths(sudo: [String] = [], open: [String] = []) throws -> SpecialPaths {
    let reply = ProtobufWriter { reply in
      reply.message(1) { paths in
        paths.texts(1, sudo)
        paths.texts(2, open)
      }
    }
    return try SpecialPaths(ProtobufMessage(reply.encoded))
  }

  @Test(arguments: [
    ("login", "login", true), ("login", "login/", false), ("login", "logins", false), ("login", "", false),
    ("login/*", "login/a/b", true), ("login/*", "login/", true), ("login/*", "login", false),
    ("log*", "logins/a", true), ("*", "", true), ("a/+/c", "a/b/c", true), ("a/+/c", "a//c", false),
    ("a/+/c", "a/b/b/c", false), ("a/+/c", "a/b/c/d", false), ("a/+/*", "a/b/c/d", true), ("a*b", "axb", false),
    ("{path...}", "a", false), ("\u{212A}", "K", false),
  ])
  func patternsMatchAsInVault(pattern: String, path: String, matches: Bool) throws {
    #expect(try paths(open: [pattern]).access(to: path) == (matches ? .open : .token))
    #expect(try paths(sudo: [pattern]).access(to: path) == (matches ? .sudo : .token))
  }

  @Test func theyReadBack() throws {
    let declared = try paths(sudo: ["config/*"], open: ["login"])
    #expect(SpecialPaths(stored: declared.stored) == declared)
  }

  @Test func theirSizeHasALimit() {
    #expect(throws: PluginFailure.self) { try paths(open: Array(repeating: "", count: 5000)) }
  }
}
