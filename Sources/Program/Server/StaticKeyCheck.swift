internal import Kernel
internal import Primitives
internal import RaftStore
internal import SealAPI
internal import SecretMemory
internal import StorageAPI

/// Tries the keys of static seals on the root key in a data folder. So an error in the replacement of a key shows
/// before the restart. Other seals are not tried, because they may need the identity of the server's process.
struct StaticKeyCheck {
  private static let sealType = "static"

  let seals: ConfiguredSeals
  let folder: String

  func findings() -> [Diagnosis.Finding] {
    let configured = (seals.automatic + seals.disabled).flatMap(\.readings).filter { !($0.seal is UnreadySeal) }
    guard configured.contains(where: { $0.seal.type == Self.sealType }) else { return [] }
    let wrappings: [SealedRootKey]
    do { wrappings = try SealedRootKey.stored { try StateInspection.value($0, in: folder)?.bytes } } catch {
      let reason = (error as? StoreError)?.text ?? "\(error)"
      return [Self.finding(.warning, "the stored root key cannot be read: \(reason)")]
    }
    var findings: [Diagnosis.Finding] = []
    var problems: [String] = []
    var canUnseal = false
    for wrapping in wrappings {
      let readings = seals.owner(of: wrapping)?.seal.readings.filter { !($0.seal is UnreadySeal) } ?? []
      guard let first = readings.first else { continue }
      guard wrapping.type == Self.sealType else {
        canUnseal = true
        continue
      }
      let owner = readings.first { (try? $0.seal.unwrap(wrapping.key)) != nil } ?? first
      do throws(SealError) {
        _ = try owner.seal.unwrap(wrapping.key)
        canUnseal = true
        findings.append(Self.opens(owner, wrapping))
      } catch { problems.append("\"\(owner.name)\" cannot open the data: \(error)") }
    }
    let status: Diagnosis.Status = canUnseal ? .warning : .failure
    return findings + problems.map { Self.finding(status, $0) }
  }

  private static func opens(_ owner: NamedSeal, _ wrapping: SealedRootKey) -> Diagnosis.Finding {
    if let previous = owner.seal.previousKeyID, !owner.seal.isRewrapDue(wrapping.key) {
      return finding(
        .warning, "\"\(owner.name)\" no longer needs the key \"\(previous)\": remove it from the configuration")
    }
    return finding(.ok, "\"\(wrapping.key.keyID)\" opens the data")
  }

  private static func finding(_ status: Diagnosis.Status, _ message: String) -> Diagnosis.Finding {
    Diagnosis.Finding(name: "seal key", status: status, message: message)
  }
}
