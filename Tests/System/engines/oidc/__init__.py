"""Identity tokens and the OIDC provider, with other people's clients."""
