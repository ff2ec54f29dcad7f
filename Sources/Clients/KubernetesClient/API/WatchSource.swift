internal import Primitives

/// Starts watches. Tests of controllers have their own.
package protocol WatchSource: Sendable {
  /// Reports all objects and then each change, until it is stopped.
  ///
  /// Both closures run on the watch's thread, one at a time, and the next change waits for them. Objects come without
  /// `managedFields`.
  ///
  /// - Parameter failed: receives what goes wrong. The watch goes on by itself.
  func watch(
    _ scope: WatchScope, failed: @escaping @Sendable (KubernetesError) -> Void,
    receive: @escaping @Sendable (WatchEvent) -> Void
  ) throws(KubernetesError) -> any RunningWatch
}

package protocol RunningWatch: Sendable {
  /// Afterwards, neither closure is called again. Returns when a call that runs has ended, if another thread runs it.
  func stop()
}
