internal import JSONText
internal import Primitives

/// Refuses parts of an export that have an unexpected type. The readers would pass over them, and lose their values.
enum ExportShape {
  /// Members can be missing or null.
  /// - Parameter lists: members that are lists of objects.
  static func check(
    _ value: JSONValue?, of place: String, texts: [String] = [], objects: [String] = [], lists: [String] = []
  ) throws(UnreadableImport) {
    guard let value, !value.isNull else { return }
    guard let object = value.objectValue else { throw UnreadableImport("\(place) is not an object") }
    func require(_ names: [String], _ type: String, _ fits: (JSONValue) -> Bool) throws(UnreadableImport) {
      for name in names {
        if let member = object[name], !member.isNull, !fits(member) {
          throw UnreadableImport("\(place) has an unknown format: \(name) is not \(type)")
        }
      }
    }
    try require(texts, "a text") { $0.stringValue != nil }
    try require(objects, "an object") { $0.objectValue != nil }
    try require(lists, "a list") { $0.arrayValue != nil }
    for name in lists where object[name]?.arrayValue?.contains(where: { $0.objectValue == nil }) == true {
      throw UnreadableImport("\(place) has an unknown format: an entry of \(name) is not an object")
    }
  }
}
