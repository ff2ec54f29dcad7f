internal import JSONText
internal import Primitives

struct CacheClearingError: Error, CustomStringConvertible {
  let description: String
}

/// What a client asks to remove from the cache. Scripts know the texts of the errors.
enum CacheClearing: Equatable {
  case all
  case requestPath(String, namespace: String)
  case lease(String)
  case token(String)
  case accessor(String)

  init(body: [UInt8]) throws(CacheClearingError) {
    let input: JSONObject
    do throws(JSONError) { input = try JSONParser.parse(body).objectValue ?? [:] } catch {
      throw CacheClearingError(description: "failed to parse JSON input: \(error)")
    }
    let type = input["type"]?.stringValue ?? ""
    if type.isEmpty { throw CacheClearingError(description: "failed to parse clear input: no type provided") }
    func value(_ name: String) throws(CacheClearingError) -> String {
      if let value = input["value"]?.stringValue, !value.isEmpty { return value }
      throw CacheClearingError(description: "failed to clear cache: \(name) not provided")
    }
    switch type {
    case "all": self = .all
    case "request_path":
      self = .requestPath(try value("request path"), namespace: input["namespace"]?.stringValue ?? "")
    case "lease": self = .lease(try value("lease"))
    case "token": self = .token(try value("token"))
    case "token_accessor": self = .accessor(try value("token accessor"))
    default: throw CacheClearingError(description: "failed to clear cache: invalid type provided")
    }
  }
}
