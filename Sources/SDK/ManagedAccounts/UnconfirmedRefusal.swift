internal import Primitives

/// A stored credential was refused, but the mount's own login fails, too. So the fault may lie with the other system,
/// and the credential may be right. The mount's other credentials can still be tried.
package struct UnconfirmedRefusal: Error {
  let message: String

  package init(ownLoginError: String) {
    message = "it is refused, which proves nothing while the mount's own login fails: " + ownLoginError
  }
}
