internal import CommandFramework
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import YAML

/// The objects of a cluster as `kubectl get` prints them, or those of manifests.
struct ExportedObjects {
  /// Exports contain Helm's records, which have up to 1 MiB each.
  private static let maxMegabytes = 1024

  private(set) var objects: [KubernetesObject] = []
  /// Files that contain something, but no object.
  private(set) var otherFiles: [String] = []

  /// Adds the objects of a file, which SOPS may have encrypted.
  /// - Parameter decrypt: gets the file and its format, `json` or `yaml`.
  /// - Throws: an error that says where, but not what is there, because these files contain secrets.
  mutating func add(
    _ bytes: [UInt8], from source: String, decrypt: ([UInt8], String) throws(UnreadableImport) -> [UInt8]
  ) throws(FileError) {
    if let what = Ciphertext.describe(file: bytes) { throw FileError("\(source) is \(what). Import its plain text") }
    let bytes = Array(bytes.withoutByteOrderMark)
    var documents = try Self.documents(bytes, source)
    if documents.contains(where: { SOPSFile.isEncrypted($0.objectValue ?? [:]) }) {
      // One checksum covers all documents of the file.
      let plain: [UInt8]
      do { plain = try decrypt(bytes, Self.isJSON(bytes) ? "json" : "yaml") } catch {
        throw FileError("\(source) cannot be read: \(error)")
      }
      documents = try Self.documents(plain, "\(source) as sops decrypts it")
    }
    let count = objects.count
    for document in documents where !document.isNull { try add(document, source) }
    if objects.count == count, documents.contains(where: { !$0.isNull && $0["kind"] == nil }) {
      otherFiles.append(source)
    }
  }

  /// Refuses what the API server would refuse, and what would otherwise lose values or move them to `default`.
  private static func checkSecret(_ json: JSONObject, _ source: String) throws(FileError) {
    let known: StringSet = ["apiVersion", "kind", "metadata", "type", "immutable", "data", "stringData"]
    if let unknown = json.names.first(where: { !known.contains($0) }) {
      throw FileError("\(source): a Secret has the unknown field \(PlainText.quoted(unknown))")
    }
    if let namespace = json["metadata"]?["namespace"], !namespace.isNull, namespace.stringValue == nil {
      throw FileError("\(source): the namespace of a Secret is not a text. Put it in quotes")
    }
  }

  private static func isJSON(_ bytes: [UInt8]) -> Bool { bytes.first { $0 > 32 } == UInt8(ascii: "{") }

  private static func documents(_ bytes: [UInt8], _ source: String) throws(FileError) -> [JSONValue] {
    let text: String
    do { text = try InputText.read(bytes) } catch { throw FileError("\(source): \(error)") }
    var notJSON: FileError?
    if isJSON(bytes) {
      do throws(JSONError) { return [try JSONParser.parse(bytes, limits: .unlimited)] } catch {
        // YAML can begin with a brace, too.
        notJSON = FileError("\(source), line \(error.line): this is not JSON: \(error.reason)")
      }
    }
    var documents: [JSONValue] = []
    for document in YAMLDocument.all(in: text) {
      do throws(YAMLError) {
        documents.append(try YAMLReader.read(Array(document.text), maxMegabytes: maxMegabytes))
      } catch {
        throw notJSON
          ?? FileError("\(source), line \(document.line + error.line - 1): this is not YAML: \(error.message)")
      }
    }
    return documents
  }

  private mutating func add(_ value: JSONValue, _ source: String, listed: (kind: String, version: JSONValue?)? = nil)
    throws(FileError)
  {
    guard var json = value.objectValue else { return }
    // The API server leaves out the type of the items in a SecretList.
    if json["kind"] == nil, let listed, !listed.kind.isEmpty {
      json["kind"] = .string(listed.kind)
      json["apiVersion"] = listed.version
    }
    guard let kind = json["kind"]?.stringValue else { return }
    // The readers limit how deep lists can be nested.
    if kind.hasSuffix("List"), let items = json["items"]?.arrayValue {
      for item in items { try add(item, source, listed: (String(kind.dropLast(4)), json["apiVersion"])) }
      return
    }
    var object = KubernetesObject(json)
    if kind == "Secret", object.apiVersion.isEmpty { throw FileError("\(source): a Secret has no apiVersion") }
    if kind == "Secret", object.apiVersion == "v1" { try Self.checkSecret(json, source) }
    if object.name.namespace.isEmpty { object.metadata["namespace"] = "default" }
    objects.append(object)
  }
}
