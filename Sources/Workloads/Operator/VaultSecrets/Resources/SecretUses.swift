internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation
internal import ResourceDefinitions

extension VaultResources {
  /// The requests that a resource needs to deliver its secret. Empty for resources that deliver none.
  /// - Throws: also for templates with a wrong syntax.
  package static func uses(
    of object: KubernetesObject, _ settings: VaultSecretsSettings, _ attempt: Attempt
  ) throws(Interruption) -> [SecretUse] {
    guard object.apiVersion.hasPrefix("secrets.hashicorp.com/") else { return [] }
    if object.kind == ResourceType.secretTransformation.kind, let problem = Transformation.problem(object) {
      throw .failed(reason: "TransformationError", problem)
    }
    let kinds = ResourceKind.types(.writesSecret, of: .vso).map(\.kind)
    guard kinds.contains(where: { $0 == object.kind }) else { return [] }
    // Shared templates are objects of their own, and can come from elsewhere.
    var own = object.spec.object("destination").object("transformation")
    own["transformationRefs"] = nil
    let fields = try Transformation(own, of: object.name, excludesRaw: false, attempt: attempt).requiredFields()
    let login = try LoginResolver(settings: settings, attempt: attempt).login(
      object.spec.text("vaultAuthRef"), for: object.name)
    var use = SecretUse(request(of: object, login))
    use.fields = fields
    return [use]
  }

  /// The path that a VaultStaticSecret, VaultDynamicSecret or VaultPKISecret requests, after its namespace.
  /// - Parameter find: returns a VaultAuth or VaultAuthGlobal. Those in the operator's own namespace count only if the
  ///   resource names them.
  package static func secretPath(
    of object: KubernetesObject, find: (ResourceType, ObjectName) -> KubernetesObject?
  ) -> String {
    var login = LoginSettings(connection: ServerConnection(address: ""), mount: "", method: .certificate(role: ""))
    login.namespace = authSettings(of: object, find: find)?.namespace ?? ""
    let request = request(of: object, login)
    return request.completePath
  }

  /// Of a VaultAuth, or of a resource that names one. Nil if that is not found.
  package static func role(
    of object: KubernetesObject, find: (ResourceType, ObjectName) -> KubernetesObject?
  ) -> LoginRole? {
    authSettings(of: object, find: find).map {
      LoginRole($0.fields.text("role"), mount: $0.mount, namespace: $0.namespace)
    }
  }

  private static func authSettings(
    of object: KubernetesObject, find: (ResourceType, ObjectName) -> KubernetesObject?
  ) -> AuthSettings? {
    let reference = object.spec.text("vaultAuthRef")
    let named =
      reference.isEmpty ? nil : find(.vaultAuth, ObjectName(reference: reference, namespace: object.name.namespace))
    guard let found = object.kind == ResourceType.vaultAuth.kind ? object : named else { return nil }
    let global = found.spec.object("vaultAuthGlobalRef")
    let name = ObjectName(
      namespace: global.text("namespace").isEmpty ? found.name.namespace : global.text("namespace"),
      name: global.text("name").isEmpty && global.flag("allowDefault") ? "default" : global.text("name"))
    return AuthSettings(found.spec, global: name.name.isEmpty ? nil : find(.vaultAuthGlobal, name)?.spec)
  }

  private static func request(of object: KubernetesObject, _ login: LoginSettings) -> ServerRequest {
    switch object.kind {
    case ResourceType.vaultStaticSecret.kind: StaticSecretReconciler.request(object.spec, login)
    case ResourceType.vaultDynamicSecret.kind: DynamicSecretSync.request(object.spec, login)
    default: PKISecretRequest.request(object.spec, login)
    }
  }
}
