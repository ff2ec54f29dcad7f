// Zeroes freed memory in the static program, where the C library's `free` wins over that of FreedMemory.c.
void coffer_before_free(void *memory);
void __real_free(void *memory);

void __wrap_free(void *memory) {
  coffer_before_free(memory);
  __real_free(memory);
}
