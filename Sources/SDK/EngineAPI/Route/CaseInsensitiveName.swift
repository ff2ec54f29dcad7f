internal import Primitives

/// Names of users and roles for which case and surrounding blanks do not matter.
package enum CaseInsensitiveName {
  /// The key under which the object is stored. It is the same for ` Eve` and `eve`.
  package static func storageKey(for name: String) -> String {
    var name = name[...]
    while name.first == " " { name = name.dropFirst() }
    while name.last == " " { name = name.dropLast() }
    return name.lowercased()
  }
}
