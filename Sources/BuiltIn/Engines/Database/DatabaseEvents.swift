internal import EngineAPI
internal import Primitives

extension DatabaseMount {
  /// The event about an object of this mount.
  /// - Parameters:
  ///   - folder: the path without the object's name, for example `roles/`.
  ///   - dataFolder: where clients read the changed object; nil for `folder`.
  ///   - isModified: false if clients that read the object again would get the same. New credentials are also no reason
  ///     to read again, because that would create more of them.
  static func event(
    _ change: String, _ folder: String, _ name: String, dataFolder: String? = nil, isModified: Bool = true
  ) -> ChangeEvent {
    ChangeEvent(
      "database/" + change, path: folder + name, dataPath: (dataFolder ?? folder) + name, isModified: isModified,
      metadata: ["name": name])
  }
}
