#pragma once
#include <stddef.h>

// PKCS #12 archives (RFC 7292) through OpenSSL. Results are freed with free(3). Errors leave nothing in OpenSSL's queue.

/// Lets OpenSSL decrypt the parts of archives that RC2 protects. Only the first call has an effect.
void coffer_pkcs12_add_rc2(void);

/// Reads an archive. Returns its certificates and keys in PEM, the leaf certificate first; NULL if the archive or the
/// password is wrong. `keys` chooses keys (PKCS #8) instead of certificates.
char *coffer_pkcs12_read(const void *der, size_t count, const char *password, int keys);

/// Writes an archive in DER. `certificates` is PEM with the leaf first. Without a key, all certificates are marked as
/// trusted, as Java expects it. NULL on failure.
unsigned char *coffer_pkcs12_write(const char *certificates, const char *key, const char *password, size_t *count);
