"""Whether somebody can do exactly what the policies of one application allow."""

from .team import APPLICATIONS, step


def uses_only(team, client, application, operates=False, uses_database=True):
    """Steps of a client with the application's policy, or with `operates` of those who operate it."""
    config = f"kvv2/data/{application}/config"
    with step(f"reads kvv2/{application}/config"):
        key = client.read(config)["data"]["key"]
        assert key == f"{application}-key", key

    if uses_database:
        with step(f"gets a login from postgres/creds/{application} and uses it"):
            login = client.read(f"postgres/creds/{application}")
            user = {"user": login["username"], "password": login["password"]}
            assert team.postgresql.query(f"select count(*) from {application}_orders", **user) == ["0"]
    else:
        with step(f"gets no login from postgres/creds/{application}"):
            client.is_refused("GET", f"postgres/creds/{application}")

    if operates:
        with step(f"lists and writes kvv2/{application}/config"):
            assert client.request("LIST", f"kvv2/metadata/{application}/")["data"]["keys"] == ["config"]
            client.write(config, data={"key": f"{application}-key"})
    else:
        with step(f"cannot write kvv2/{application}/config"):
            client.is_refused("POST", config, {"data": {"key": "other"}})
            client.is_refused("DELETE", config)

    with step("cannot give itself more permissions"):
        policy = 'path "*" { capabilities = ["read"] }'
        client.is_refused("POST", f"sys/policies/acl/{application}-ops", {"policy": policy})
        client.is_refused("POST", "auth/token/create", {"policies": [f"{other}-ops" for other in APPLICATIONS]})

    for other in APPLICATIONS:
        if other != application:
            with step(f"gets nothing of {other}: no values, lists, metadata or logins"):
                has_nothing_of(client, other)
                if not uses_database:
                    continue
                try:
                    team.postgresql.query(f"select count(*) from {other}_orders", **user)
                except RuntimeError as error:
                    assert "permission denied" in str(error), error
                else:
                    raise AssertionError(f"{login['username']} reads the orders of {other}")


def has_nothing_of(client, application):
    for name in ("config", "missing"):  # The response must not tell which secrets exist.
        client.is_refused("GET", f"kvv2/data/{application}/{name}")
        client.is_refused("GET", f"kvv2/data/{application}/{name}?version=1")
        client.is_refused("GET", f"kvv2/subkeys/{application}/{name}")
        client.is_refused("GET", f"kvv2/metadata/{application}/{name}")
        client.is_refused("POST", f"kvv2/data/{application}/{name}", {"data": {"key": "other"}})
        client.is_refused("DELETE", f"kvv2/metadata/{application}/{name}")
        client.is_refused("POST", f"kvv2/destroy/{application}/{name}", {"versions": [1]})
    client.is_refused("LIST", "kvv2/metadata/")
    client.is_refused("LIST", f"kvv2/metadata/{application}/")
    client.is_refused("GET", f"postgres/creds/{application}")
    client.is_refused("GET", f"postgres/roles/{application}")
    client.is_refused("GET", "postgres/config/main")
