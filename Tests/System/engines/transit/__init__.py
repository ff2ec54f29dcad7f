"""The transit engine with OpenSSL."""
