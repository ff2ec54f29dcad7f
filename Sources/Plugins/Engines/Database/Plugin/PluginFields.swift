internal import EngineAPI
internal import JSONText
internal import Primitives

/// Reads a plugin's own fields. A missing field is empty, zero or false.
extension JSONObject {
  func text(_ name: String) throws(DatabaseError) -> String {
    do throws(FieldMismatch) { return try Coercion.string(self[name] ?? .null) } catch {
      throw DatabaseError("'\(name)' \(error.reason)")
    }
  }

  func int(_ name: String) throws(DatabaseError) -> Int64 {
    do throws(FieldMismatch) { return try Coercion.int(self[name] ?? .null) } catch {
      throw DatabaseError("cannot parse '\(name)' as int")
    }
  }

  func bool(_ name: String) throws(DatabaseError) -> Bool {
    do throws(FieldMismatch) { return try Coercion.bool(self[name] ?? .null) } catch {
      throw DatabaseError("cannot parse '\(name)' as bool")
    }
  }

  func duration(_ name: String) throws(DatabaseError) -> TimeSpan {
    do throws(FieldMismatch) { return try Coercion.duration(self[name] ?? .null) } catch {
      throw DatabaseError("invalid \(name): \(error.reason)")
    }
  }
}
