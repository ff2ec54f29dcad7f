internal import EngineAPI
internal import JSONText
internal import ManagedAccounts
internal import Primitives
internal import XMLText

extension AWSMount {
  /// The parameters that limit temporary credentials to the policies of a role and of its groups.
  func sessionPolicies(_ role: AWSRoleRecord) throws -> QueryService.Parameters {
    var arns = role.policies
    var document = role.policyDocument
    if !role.groups.isEmpty {
      let users = try service(.users)
      var documents: [String] = []
      for group in role.groups {
        let name: QueryService.Parameters = [("GroupName", group)]
        for arn in try users.all("PolicyArn", of: "ListAttachedGroupPolicies", name) where !arns.contains(arn) {
          arns.append(arn)
        }
        for policy in try users.all("member", of: "ListGroupPolicies", name) {
          let encoded = try users.call("GetGroupPolicy", name + [("PolicyName", policy)]).text("PolicyDocument") ?? ""
          documents.append(PercentEncoding.decode(encoded.utf8) ?? "")
        }
      }
      if !documents.isEmpty { document = try Self.combined(document.isEmpty ? documents : documents + [document]) }
      // A session without any policy has all rights of the role in AWS.
      if arns.isEmpty, document.isEmpty {
        throw EngineError.invalid("the iam_groups of the role have no policies, so nothing would limit the credentials")
      }
    }
    let inline: QueryService.Parameters = document.isEmpty ? [] : [("Policy", document)]
    return inline + QueryService.list("PolicyArns", arns, member: ".arn")
  }

  /// STS takes only one document.
  private static func combined(_ documents: [String]) throws(AccountError) -> String {
    var statements: [JSONValue] = []
    for document in documents {
      // To skip a policy could lift what it denies.
      guard let statement = (try? JSONParser.parse(document))?["Statement"] else {
        throw AccountError("a policy of the role or of its iam_groups has no readable Statement")
      }
      statements += statement.arrayValue ?? [statement]
    }
    return JSONText(["Version": "2012-10-17", "Statement": .array(statements)] as JSONObject).string
  }
}
