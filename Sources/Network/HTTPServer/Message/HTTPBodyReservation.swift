internal import Primitives

/// A handler's permission to read a large request body into memory. The handler gets the memory back when the last
/// reference to the reservation is gone, which is after the response.
package protocol HTTPBodyReservation: AnyObject, Sendable {
  /// Nil while the body has to wait, and false if it is refused. The server asks at least once a second.
  var isGranted: Bool? { get }

  /// Whether other bodies wait for the memory of this one.
  var isContended: Bool { get }

  /// The reservation that replaces this one, if a body of unknown length has outgrown it. It may have to wait again.
  func outgrown(by received: Int) -> Self?
}
