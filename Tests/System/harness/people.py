"""People with entities, and rules that need their approval."""


def person(root, name, *policies):
    """Logs in at `auth/userpass`. The entity has the same name."""
    root.write(f"auth/userpass/users/{name}", password="correct-horse", token_policies=list(policies))
    client = root.login(f"auth/userpass/login/{name}", password="correct-horse")
    client.entity = client.read("auth/token/lookup-self")["entity_id"]
    root.write(f"identity/entity/id/{client.entity}", name=name)
    return client


def controlled_rule(path, capabilities='"create", "read", "update", "patch", "delete"'):
    """One member of `approvers` must agree."""
    factor = 'factor "second" {\n identity {\n group_names = ["approvers"]\n approvals = 1\n }\n }'
    return f'path "{path}" {{\n capabilities = [{capabilities}]\n control_group = {{\n {factor}\n }}\n}}\n'


def open_requests(client, namespace=""):
    """Their accessors, oldest first."""
    answer = client.answer("LIST", namespace + "sys/control-group/requests")
    assert answer.status in (200, 404), answer
    return answer.json["data"]["keys"] if answer.status == 200 else []
