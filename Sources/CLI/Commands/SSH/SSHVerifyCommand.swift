internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// Verifies one-time passwords on hosts that users log in to.
struct SSHVerifyCommand: Command {
  let words = ["ssh", "verify-otp"]
  let synopsis = "Verify a one-time password for PAM"
  let details = """
    Runs from pam_exec on hosts that users log in to. Reads the password from standard input and the
    user from PAM_USER, and verifies the password with the SSH engine, which accepts it only once.
    The exit status is 0 if the password is valid for this user on this host. Otherwise, the reason
    is printed to standard error. Needs no token.

        auth requisite pam_exec.so expose_authtok /usr/local/bin/coffer ssh verify-otp -address=https://coffer.example.com
    """

  let mountPoint = Flag<String>("mount-point", default: "ssh/", "Mount path of the SSH engine.")
  let allowedRoles = Flag<String>(
    "allowed-roles", default: "*", "Roles whose passwords are accepted, separated by commas; * for any.")
  let allowedAddresses = Flag<String>(
    "allowed-cidr-list",
    "Additional addresses of this host, for example behind a NAT: CIDR blocks, separated by commas.")

  var flags: [any AnyFlag] { [mountPoint, allowedRoles, allowedAddresses] }

  func run(_ call: Invocation) throws(CommandFailure) {
    guard let user = call.environment.variables["PAM_USER"], !user.isEmpty else {
      throw .local("PAM_USER is not set: this command is for pam_exec.")
    }
    let blocks = try blocks(call)
    // Some versions of pam_exec add a zero byte.
    let password = String(decoding: try call.input().prefix { $0 != 0 }.prefix(1024), as: UTF8.self)
      .trimmingWhitespace()
    if password.isEmpty { throw .local("There is no password on standard input: pam_exec needs expose_authtok.") }

    let client = try call.client(withToken: false)
    let response = try call.attempt("the password is not valid") { () throws(APIError) in
      try client.put("\(Invocation.trimmed(call[mountPoint]))/verify", ["otp": .string(password)])
    }
    guard let data = response?.data, let owner = data["username"]?.stringValue,
      let address = data["ip"]?.stringValue, let role = data["role_name"]?.stringValue
    else { throw .remote("the response contains no user, address and role") }
    guard owner == user else { throw .remote("the password was issued for another user than \(user)") }
    let roles = call[allowedRoles].split(separator: ",").map { String($0).trimmingWhitespace() }
    guard roles.contains("*") || roles.contains(role) else {
      throw .remote("the password was issued for a role that is not allowed here")
    }
    guard blocks.contains(where: { $0.contains(address) }) else {
      throw .remote("the password was issued for another host")
    }
  }

  /// The addresses of this host.
  private func blocks(_ call: Invocation) throws(CommandFailure) -> [AddressBlock] {
    var blocks = call.environment.localAddresses().compactMap { AddressBlock($0) }
    for text in call[allowedAddresses].split(separator: ",") {
      let text = String(text).trimmingWhitespace()
      guard let block = AddressBlock(text) else {
        throw .local("-allowed-cidr-list: \(text) is not a CIDR block.")
      }
      blocks.append(block)
    }
    return blocks
  }
}
