"""The shipped example, with the real program."""

import pytest

from harness.providers import Gitea
from harness.waiting import eventually

pytestmark = [pytest.mark.long, pytest.mark.timeout(600)]

SETTINGS = {
    "full_name": "The Shop",
    "website": "https://shop.test",
    "location": "here",
    "description": "sells",
    "language": "de-DE",
    "theme": "gitea-dark",
    "diff_view_style": "split",
    "hide_email": True,
    "hide_activity": True,
}


def test_only_the_token_changes_and_a_dead_one_is_reported(owner, tmp_path_factory):
    with Gitea(tmp_path_factory.mktemp("gitea")).start() as gitea:

        def tokens():
            return {str(each["id"]): each for each in gitea.ask("users/shop/tokens")}

        def account():
            return gitea.ask("user") | {"last_login": ""}, gitea.ask("user/settings"), tokens()[other]

        gitea.ask("user/settings", SETTINGS, "PATCH")
        other = str(gitea.ask("users/shop/tokens", {"name": "other", "scopes": ["write:issue"]})["id"])
        first = gitea.ask("users/shop/tokens", {"name": "first", "scopes": ["read:user", "write:repository"]})
        before = account()
        owner.declare("gitea", gitea.port, gitea.tls.authority)
        owner.write("secret/data/rotators/gitea", data={"password": gitea.PASSWORD})
        owner.write("secret/data/shop/gitea", data={"id": first["id"], "token": first["sha1"], "url": "stays"})

        def rotate():
            owner.run("config rotate gitea")
            value = owner.value("shop/gitea")
            assert set(tokens()) == {other, value["id"]} and gitea.ask("user", token=value["token"])["login"] == "shop"
            assert sorted(tokens()[value["id"]]["scopes"]) == sorted(first["scopes"]) and value["url"] == "stays"
            assert account() == before and owner.problems() == []
            return value

        rotate()
        owner.run("kv rollback -version=1 secret/shop/gitea")
        rotate()
        owner.run(f"kv patch secret/shop/gitea id={other}")
        gitea.ask(f"users/shop/tokens/{rotate()['id']}", method="DELETE")
        with owner.start("config apply -watch"):
            eventually(lambda: owner.problems() == ["rotation_failed:secret/shop/gitea"], "it is reported")
        rotate()
