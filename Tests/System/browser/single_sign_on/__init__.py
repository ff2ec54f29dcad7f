"""Logins at the page of an OpenID provider."""
