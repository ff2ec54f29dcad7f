internal import JSONText
internal import Kernel
internal import Primitives
internal import RaftStore
internal import SealAPI
internal import SecretMemory
internal import StorageAPI

/// Tries the keys of static seals on the root key in a data folder. So a mistake in the replacement of a key shows
/// before the restart. Other seals are not tried, because they may need the identity of the server's process.
struct StaticKeyCheck {
  private static let sealType = "static"
  private static let recordKey = "core/seal/config"

  let seals: ConfiguredSeals
  let folder: String

  private struct Wrapping {
    let name: String
    let type: String
    let key: SealedKey
  }

  func findings() -> [Diagnosis.Finding] {
    let configured = (seals.automatic + seals.disabled).filter { !($0.seal is UnreadySeal) }
    guard configured.contains(where: { $0.seal.type == Self.sealType }) else { return [] }
    let wrappings: [Wrapping]
    do throws(StoreError) { wrappings = try storedWrappings() } catch {
      return [Self.finding(.warning, "the stored root key cannot be read: \(error.text)")]
    }
    var findings: [Diagnosis.Finding] = []
    var problems: [String] = []
    var canUnseal = false
    for wrapping in wrappings {
      let candidates = configured.filter { $0.seal.type == wrapping.type }
      let recognizing = candidates.filter { $0.seal.recognizes(wrapping.key) }
      let best = recognizing.isEmpty ? candidates : recognizing
      guard let owner = best.first(where: { $0.name == wrapping.name }) ?? best.first else { continue }
      guard wrapping.type == Self.sealType else {
        canUnseal = true
        continue
      }
      do throws(SealError) {
        _ = try owner.seal.unwrap(wrapping.key)
        canUnseal = true
        findings.append(Self.opens(owner, wrapping))
      } catch { problems.append("\"\(owner.name)\" cannot open the data: \(error)") }
    }
    let status: Diagnosis.Status = canUnseal ? .warning : .failure
    return findings + problems.map { Self.finding(status, $0) }
  }

  private static func opens(_ owner: NamedSeal, _ wrapping: Wrapping) -> Diagnosis.Finding {
    if let previous = owner.seal.previousKeyID, !owner.seal.isRewrapDue(wrapping.key) {
      return finding(
        .warning, "\"\(owner.name)\" no longer needs the key \"\(previous)\": remove it from the configuration")
    }
    return finding(.ok, "\"\(wrapping.key.keyID)\" opens the data")
  }

  private static func finding(_ status: Diagnosis.Status, _ message: String) -> Diagnosis.Finding {
    Diagnosis.Finding(name: "seal key", status: status, message: message)
  }

  private func storedWrappings() throws(StoreError) -> [Wrapping] {
    guard let stored = try StateInspection.value(Self.recordKey, in: folder) else { return [] }
    guard let record = try? JSONParser.parse(stored.bytes) else { throw .damaged("the seal configuration is damaged") }
    // The first version of the record is itself the only wrapping, and has no name.
    let entries: [JSONValue] = record["seals"]?.arrayValue ?? [record]
    return entries.compactMap { entry -> Wrapping? in
      guard let type = entry["type"]?.stringValue, let json = entry["root_key"], let key = try? SealedKey(json: json)
      else { return nil }
      return Wrapping(name: entry["name"]?.stringValue ?? type, type: type, key: key)
    }
  }
}
