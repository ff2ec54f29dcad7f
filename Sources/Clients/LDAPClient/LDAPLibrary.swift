internal import CLDAP
internal import Primitives

/// Loads libldap for the first connection. Servers without LDAP do not need it.
enum LDAPLibrary {
  // Global because libraries belong to the process.
  private static let failure: LDAPError? = coffer_ldap_load().map { reason in
    LDAPError(
      .usage,
      "libldap is missing; install the package libldap2 on Debian 13, or libldap-2.5-0 on Debian 12 "
        + "(\(String(cString: reason)))")
  }

  /// Must succeed before anything else of `CLDAP` is called.
  static func load() throws(LDAPError) { if let failure { throw failure } }
}
