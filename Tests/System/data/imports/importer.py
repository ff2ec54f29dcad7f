"""Somebody who imports secrets into the engine `secret/`."""

from harness.client import Client

from ..command_line import CommandLine

SECRET = "correct horse"


class Importer(CommandLine):
    def __init__(self, server):
        super().__init__(server)
        self.url, self.client = server.url, Client(server, server.root)

    def secret(self, key):
        """None if it does not exist."""
        answer = self.client.answer("GET", f"secret/data/{key}")
        assert answer.status in (200, 404), answer
        return answer.json["data"]["data"] if answer.status == 200 else None

    def import_file(self, *words, **options):
        """What the command prints. It must succeed, and show no value."""
        result = self.run("migrate", "file", *words, **options)
        assert result.returncode == 0, result
        assert SECRET not in result.stdout + result.stderr, result
        return result.stdout
