import JSONText

/// Large literals of JSON values take the compiler long.
func parsed(_ text: String) -> JSONObject { (try? JSONParser.parse(text))?.objectValue ?? [:] }
