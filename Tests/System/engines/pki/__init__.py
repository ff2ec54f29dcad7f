"""The PKI engine with other people's verifiers."""
