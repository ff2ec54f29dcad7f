"""What the tests of this folder ask again and again."""


def rule(path, *capabilities):
    return f'path "{path}" {{ capabilities = {list(capabilities)} }}\n'.replace("'", '"')


def reads(client, *names):
    """Those of the secrets that the client gets."""
    return {name for name in names or ("payroll", "small") if client.answer("GET", f"secret/data/{name}").status == 200}


def child(client, way="create", **fields):
    return client.login(f"auth/token/{way}", **fields)
