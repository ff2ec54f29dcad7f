internal import CommandFramework
internal import JSONText
internal import Primitives
internal import YAML

/// A workflow that writes secrets of a forge into a KV engine. Forges show secrets only to jobs.
struct ForgeWorkflow {
  enum Forge: String, CaseIterable {
    case gitea, forgejo, github, gitlab

    /// Where the manual mounts the auth method.
    var loginMount: String {
      switch self {
      case .gitea, .forgejo: "jwt"
      case .github: "github-actions"
      case .gitlab: "gitlab"
      }
    }

    func role(_ application: String) -> String {
      switch self {
      case .gitea, .forgejo: "gitea_cicd_" + application
      case .github, .gitlab: application
      }
    }
  }

  let forge: Forge
  let loginURL: String
  let revokeURL: String
  let role: String
  let audience: String
  /// The secret's path in the API, for people.
  let path: String
  let secretURL: String
  let isVersioned: Bool
  let overwrites: Bool
  /// The names of the secrets, which become fields.
  let names: [String]
  /// Certificates in PEM that the server's certificate is verified with. Empty for those of the runner.
  let authorities: String

  /// The workflow as a file for the repository.
  var text: String { forge == .gitlab ? gitLab : actions }

  private var description: String {
    """
    # Writes \(names.count) secret\(names.count == 1 ? "" : "s") of this repository as fields of \(path).
    # The runner needs jq, and curl 7.76 or later.
    # Programs get secrets from the environment and from pipes, because other processes can see arguments.
    """
  }

  private var actions: String {
    let folder = forge == .github ? ".github" : "." + forge.rawValue
    let permission = forge == .forgejo ? "enable-openid-connect: true" : "permissions:\n  id-token: write"
    let secrets = names.map { "          VALUE_\($0): ${{ secrets.\($0) }}" }.joined(separator: "\n")
    return """
      \(description)
      #
      # Commit this file as \(folder)/workflows/move-secrets.yaml to the branch that the role allows.
      # Start it by hand, and delete it afterwards.
      name: Move secrets
      on: workflow_dispatch
      \(permission)
      jobs:
        move-secrets:
          runs-on: ubuntu-latest
          steps:
            - env:
      \(Self.indented(settings, by: 10))
      \(secrets)
              run: |
      \(Self.indented(Self.requestToken + script(prefix: "VALUE_"), by: 10))

      """
  }

  private var gitLab: String {
    """
    \(description)
    #
    # Commit this file as .gitlab-ci.yml, or include it there. Start the job by hand on the default
    # branch, and delete the file afterwards.
    move-secrets:
      image: alpine
      rules:
        - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
          when: manual
          allow_failure: true
      id_tokens:
        COFFER_JWT:
          aud: \(Self.quoted(audience))
      variables:
    \(Self.indented(settings, by: 4).replacing("$", with: "$$"))
      before_script:
        - command -v jq && command -v curl || apk add --no-cache curl jq
      script:
        - |
    \(Self.indented(Self.readFiles + script(prefix: ""), by: 6))

    """
  }

  private var settings: String {
    var settings: JSONObject = [
      "COFFER_LOGIN_URL": .string(loginURL), "COFFER_ROLE": .string(role), "COFFER_SECRET_URL": .string(secretURL),
      "COFFER_NAMES": .string(names.joined(separator: " ")), "COFFER_REVOKE_URL": .string(revokeURL),
    ]
    if forge != .gitlab { settings["COFFER_AUDIENCE"] = .string(audience) }
    if !authorities.isEmpty { settings["COFFER_CA"] = .string(authorities) }
    return JSONValue.object(settings).yaml
  }

  // MARK: Shell

  /// Runs in any POSIX shell. Programs get secrets from the environment and from pipes, because every process on the
  /// machine can read arguments. jq writes the options of curl.
  private func script(prefix: String) -> String {
    let values = #"(env.COFFER_NAMES | split(" ") | map({key: ., value: env["\#(prefix)" + .]}) | from_entries)"#
    let options = overwrites ? "" : "options: {cas: 0}, "
    let authority = authorities.isEmpty ? "" : #" --cacert "$ca""#
    let begin = authorities.isEmpty ? "" : "ca=$(mktemp)\nprintf '%s\\n' \"$COFFER_CA\" > \"$ca\"\n"
    return #"""
      missing=$(jq -nr '\#(values) | map_values(select(. == null or . == "")) | keys | join(", ")')
      [ -z "$missing" ] || fail "Empty, or not there: $missing"
      \#(begin)post() {
        jq -nr '"header = \("X-Vault-Token: \(env.COFFER_TOKEN // "")" | tojson)", "data-raw = \('"$2"' | tojson | tojson)"' |
          curl -sS --fail-with-body --globoff --max-time 60 -X POST -H 'Content-Type: application/json'\#(authority) --config - "$1"
      }
      answer=$(post "$COFFER_LOGIN_URL" '{role: env.COFFER_ROLE, jwt: env.COFFER_JWT}') || fail "The login failed. $answer"
      COFFER_TOKEN=$(printf '%s' "$answer" | jq -r .auth.client_token)
      export COFFER_TOKEN
      trap 'post "$COFFER_REVOKE_URL" "{}" > /dev/null || echo "The token was not revoked." >&2' EXIT
      answer=$(post "$COFFER_SECRET_URL" '\#(isVersioned ? "{\(options)data: \(values)}" : values)') || fail "Nothing was written. $answer"
      echo "Written: $COFFER_SECRET_URL"
      """#
  }

  private static let begin = """
    set +x -eu
    fail() { printf '%s\\n' "$1" >&2; exit 1; }

    """

  /// Gets the token of the job from GitHub, Gitea or Forgejo.
  private static let requestToken =
    begin + #"""
      [ -n "${ACTIONS_ID_TOKEN_REQUEST_URL-}" ] || fail 'This forge does not issue tokens to jobs.'
      answer=$(jq -nr '"header = \("Authorization: Bearer \(env.ACTIONS_ID_TOKEN_REQUEST_TOKEN)" | tojson)"' |
        curl -sS --fail-with-body --globoff --max-time 60 --config - \
          "$ACTIONS_ID_TOKEN_REQUEST_URL&audience=$(jq -nr 'env.COFFER_AUDIENCE | @uri')") || fail "The forge refused a token. $answer"
      COFFER_JWT=$(printf '%s' "$answer" | jq -r .value)
      export COFFER_JWT

      """#

  /// GitLab stores variables of the type "File" in files, and gives the job their paths.
  private static let readFiles =
    begin + #"""
      for name in $COFFER_NAMES; do
        eval "value=\${$name-}"
        if [ "$value" = "$CI_PROJECT_DIR.tmp/$name" ]; then
          value=$(cat "$value"; echo .)
          export "$name=${value%.}"
        fi
      done

      """#

  private static func indented(_ text: String, by count: Int) -> String {
    let margin = String(repeating: " ", count: count)
    let lines = text.split(separator: "\n", omittingEmptySubsequences: false).map { $0.isEmpty ? "" : margin + $0 }
    return (lines.last == "" ? lines.dropLast() : lines[...]).joined(separator: "\n")
  }

  private static func quoted(_ text: String) -> String {
    JSONValue.string(text).yaml.trimmingWhitespace()
  }
}
