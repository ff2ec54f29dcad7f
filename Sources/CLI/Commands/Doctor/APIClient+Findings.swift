internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// Reads for a check. What cannot be read becomes a finding, so it never looks as if it had passed.
extension APIClient {
  func examine(
    _ check: String, _ path: String, _ query: [(name: String, value: String)] = [],
    _ judge: (JSONObject) -> [DoctorFinding]
  ) -> [DoctorFinding] {
    do throws(APIError) {
      guard let data = try read(path, query: query)?.data else {
        return [DoctorFinding(.skipped, check, "the server has no \(path)")]
      }
      return judge(data)
    } catch { return [DoctorFinding(unread: path, for: check, error)] }
  }

  /// `judge` is not called for an empty folder.
  func examineNames(_ check: String, in folder: String, _ judge: ([String]) -> [DoctorFinding]) -> [DoctorFinding] {
    do throws(APIError) {
      let names = try list(folder)?.data?["keys"]?.arrayValue?.map(\.cell) ?? []
      return names.isEmpty ? [] : judge(names)
    } catch { return [DoctorFinding(unread: folder, for: check, error)] }
  }

  func examineEach(_ check: String, in folder: String, _ judge: (_ name: String, JSONObject) -> [DoctorFinding])
    -> [DoctorFinding]
  {
    examineNames(check, in: folder) { names in
      names.flatMap { name in examine(check, "\(folder)/\(name)") { judge(name, $0) } }
    }
  }

  /// Returns one finding for all objects of a folder that `isConcerned` selects. Its message ends with their names.
  func name(
    in folder: String, as severity: DoctorFinding.Severity, _ check: String, _ message: String, advice: String,
    where isConcerned: (JSONObject) -> Bool
  ) -> [DoctorFinding] {
    examineNames(check, in: folder) { names in
      do throws(APIError) {
        var concerned: [String] = []
        for name in names where try read("\(folder)/\(name)")?.data.map(isConcerned) == true { concerned.append(name) }
        let text = PlainText.oneLine("\(message): " + concerned.joined(separator: ", "))
        return concerned.isEmpty ? [] : [DoctorFinding(severity, check, text, advice: advice)]
      } catch { return [DoctorFinding(unread: folder, for: check, error)] }
    }
  }
}
