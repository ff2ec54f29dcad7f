internal import Primitives

extension MountedEngine.BoundRoute {
  /// What can be deleted is an object, and reading it has no effect. Other reads can issue credentials.
  package var isObject: Bool { operations.isSuperset(of: [.read, .delete]) && !outboundOperations.contains(.read) }

  /// Whether the server can tell that a write would replace something. A plugin need not tell the truth about that.
  package var supportsCreateOnly: Bool {
    !traits.contains(.external) && (exists != nil || isObject || otherPaths != nil)
  }
}
