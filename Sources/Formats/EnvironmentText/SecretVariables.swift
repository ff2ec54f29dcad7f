package import JSONText
internal import Primitives

/// All fields of a secret as environment variables.
///
/// Whoever writes the secret chooses the variables' names, and must not gain control of the program that gets them. So
/// names such as `PATH` or `LD_PRELOAD` are refused.
package struct SecretVariables {
  /// The reason why a field cannot become an environment variable. The text never contains the field's value.
  package struct Refusal: Error, CustomStringConvertible {
    package let description: String
  }

  /// Variables that a secret may not set, because they make shells, loaders and interpreters run other code, or send
  /// requests elsewhere.
  private static let protectedNames: StringSet = [
    "PATH", "HOME", "SHELL", "ENV", "IFS", "CDPATH", "FPATH", "ZDOTDIR", "SHELLOPTS", "BASHOPTS", "PROMPT_COMMAND",
    "PROMPT", "PS0", "PS1", "PS2", "PS3", "PS4", "MAILPATH", "MAILCHECK", "OPTIND", "RANDOM", "SRANDOM", "SECONDS",
    "HISTCMD", "HISTFILE",
    "EDITOR", "VISUAL", "PAGER", "TMPDIR", "GCONV_PATH", "GLIBC_TUNABLES", "LOCPATH", "NLSPATH", "HOSTALIASES",
    "NODE_OPTIONS", "NODE_PATH", "NODE_EXTRA_CA_CERTS", "NODE_TLS_REJECT_UNAUTHORIZED", "PYTHONPATH", "PYTHONHOME",
    "PYTHONSTARTUP", "PYTHONWARNINGS",
    "PERLLIB", "RUBYOPT", "RUBYLIB", "CLASSPATH", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS",
    "DOTNET_STARTUP_HOOKS", "GIT_SSH", "GIT_SSH_COMMAND", "GIT_ASKPASS", "GIT_EXEC_PATH", "SSH_ASKPASS", "KUBECONFIG",
    "DOCKER_HOST",
    "SSL_CERT_FILE", "SSL_CERT_DIR", "CURL_CA_BUNDLE", "REQUESTS_CA_BUNDLE", "HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY",
    "http_proxy", "https_proxy", "all_proxy",
  ]
  private static let protectedPrefixes: [String] = [
    "LD_", "DYLD_", "BASH_", "PERL5", "OPENSSL_", "GIT_CONFIG", "VAULT_", "BAO_", "COFFER_",
  ]

  /// The environment variables, sorted by name.
  package private(set) var all: [(name: String, value: String)] = []

  package init(_ fields: JSONObject) throws(Refusal) {
    for member in fields.sorted.members {
      let name = member.name
      func refusal(_ reason: String) -> Refusal {
        Refusal(description: "the field \(JSONText(.string(name)).string) \(reason)")
      }
      guard name.utf8.first?.isASCIIDigit == false, name.utf8.allSatisfy(EnvironmentFile.isShellName) else {
        throw refusal("cannot be the name of a variable, which has letters, digits and _")
      }
      if Self.protectedNames.contains(name) || Self.protectedPrefixes.contains(where: { name.hasPrefix($0) }) {
        throw refusal("would set a variable that controls how programs run")
      }
      if member.value.isNull { throw refusal("is null") }
      let text = member.value.stringValue ?? JSONText(member.value).string
      if text.utf8.contains(0) { throw refusal("contains a zero byte") }
      all.append((name, text))
    }
  }

  /// Returns a secret's fields from the `data` of a response. KV version 2 nests them in a second `data` object.
  package static func fields(in data: JSONObject) -> JSONObject {
    data["metadata"]?.objectValue != nil ? data["data"]?.objectValue ?? data : data
  }

  /// The variables as `export` commands for POSIX shells. Values are in single quotes, because only there does no
  /// character's meaning depend on the locale or on the shell's options.
  package var exports: String {
    all.map { name, value in
      let bytes = value.utf8.flatMap { byte -> [UInt8] in
        switch byte {
        case UInt8(ascii: "'"): Array(#"'\''"#.utf8)
        // Empty quotes keep a reader from taking it for a part of a line break.
        case UInt8(ascii: "\r"): Array("\r''".utf8)
        default: [byte]
        }
      }
      return "export \(name)='\(String(decoding: bytes, as: UTF8.self))'\n"
    }.joined()
  }
}
