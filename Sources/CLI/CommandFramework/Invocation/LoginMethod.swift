internal import Primitives

/// The auth methods that the command line can log in with.
package enum LoginMethod: String, CaseIterable {
  case token, userpass, ldap, okta, radius, github, cert, approle, jwt, oidc, kubernetes, aws, azure, gcp
}
