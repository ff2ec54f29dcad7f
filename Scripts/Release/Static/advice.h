#pragma once

// The end of each refusal.
#define ADVICE                                                                                                        \
  "this is the static build of Coffer, which lacks PKCS #11, PGP and Kerberos. The container image and the package "  \
  "coffer for Debian 13 have them: see \"Choose a build\" in docs/start/one-machine.md"
