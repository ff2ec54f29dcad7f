package import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// The auth method for logins with personal access tokens of GitHub, or of a forge with its API, such as Gitea and
/// Forgejo.
package enum GitHub {
  package static let type = EngineType(name: "github", mountClass: .auth, version: "v1.0.0+builtin.coffer") {
    MountedEngine(GitHubMethod(context: $0))
  }
}

/// One mount of the auth method.
struct GitHubMethod: Engine {
  static let names: NameForm = .lowercased

  let context: MountContext
  var storage: StorageView { context.storage }

  static let routes: [Route<GitHubMethod>] = configurationRoutes + loginRoutes + mappingRoutes
}
