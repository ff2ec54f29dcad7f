// The preprocessor notes every file that it was asked about, so a change to the certificates causes a new build.
#if !__has_include("certificates.pem")
#error "certificates.pem is missing"
#endif

.section .rodata
.globl coffer_aws_certificates_text
coffer_aws_certificates_text:
.incbin "certificates.pem"
.byte 0

.section .note.GNU-stack,"",%progbits
