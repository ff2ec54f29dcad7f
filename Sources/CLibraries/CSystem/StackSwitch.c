#include "StackSwitch.h"

#include <stdint.h>

// swapcontext(3) calls the kernel to change the signal mask each time, which takes longer than everything else. These
// functions keep the mask. They also keep the control words of the floating-point units, because nothing here changes
// them.
#ifdef __x86_64__

// The caller expects rbx, rbp and r12 to r15 to be unchanged (System V ABI for AMD64, section 3.2.1).
__asm__(".text\n"
        ".globl coffer_stack_switch\n"
        ".type coffer_stack_switch, @function\n"
        "coffer_stack_switch:\n"
        "  pushq %rbp\n"
        "  pushq %rbx\n"
        "  pushq %r12\n"
        "  pushq %r13\n"
        "  pushq %r14\n"
        "  pushq %r15\n"
        "  movq %rsp, (%rdi)\n"
        "  movq (%rsi), %rsp\n"
        "  popq %r15\n"
        "  popq %r14\n"
        "  popq %r13\n"
        "  popq %r12\n"
        "  popq %rbx\n"
        "  popq %rbp\n"
        "  ret\n"
        ".size coffer_stack_switch, . - coffer_stack_switch\n"
        // The first code on a new stack: r12 contains the body, r13 its argument.
        ".type coffer_stack_start, @function\n"
        "coffer_stack_start:\n"
        "  movq %r13, %rdi\n"
        "  callq *%r12\n"
        "  ud2\n"
        ".size coffer_stack_start, . - coffer_stack_start\n");

extern void coffer_stack_start(void);

bool coffer_stack_begin(coffer_stack_place *place, void *stack, size_t bytes, void (*body)(void *), void *argument) {
  // The ABI requires an alignment of 16 bytes at a function call.
  uintptr_t *top = (uintptr_t *)(((uintptr_t)stack + bytes) & ~(uintptr_t)15);
  *--top = (uintptr_t)coffer_stack_start;
  *--top = 0;                   // rbp: ends backtraces
  *--top = 0;                   // rbx
  *--top = (uintptr_t)body;     // r12
  *--top = (uintptr_t)argument; // r13
  *--top = 0;                   // r14
  *--top = 0;                   // r15
  place->top = top;
  return true;
}

#elif defined(__aarch64__)

// The caller expects x19 to x29 and the lower halves of v8 to v15 to be unchanged (AAPCS64, section 6.1). x30 contains
// the return address.
__asm__(".text\n"
        ".globl coffer_stack_switch\n"
        ".type coffer_stack_switch, %function\n"
        "coffer_stack_switch:\n"
        "  stp d14, d15, [sp, #-16]!\n"
        "  stp d12, d13, [sp, #-16]!\n"
        "  stp d10, d11, [sp, #-16]!\n"
        "  stp d8, d9, [sp, #-16]!\n"
        "  stp x29, x30, [sp, #-16]!\n"
        "  stp x27, x28, [sp, #-16]!\n"
        "  stp x25, x26, [sp, #-16]!\n"
        "  stp x23, x24, [sp, #-16]!\n"
        "  stp x21, x22, [sp, #-16]!\n"
        "  stp x19, x20, [sp, #-16]!\n"
        "  mov x9, sp\n"
        "  str x9, [x0]\n"
        "  ldr x9, [x1]\n"
        "  mov sp, x9\n"
        "  ldp x19, x20, [sp], #16\n"
        "  ldp x21, x22, [sp], #16\n"
        "  ldp x23, x24, [sp], #16\n"
        "  ldp x25, x26, [sp], #16\n"
        "  ldp x27, x28, [sp], #16\n"
        "  ldp x29, x30, [sp], #16\n"
        "  ldp d8, d9, [sp], #16\n"
        "  ldp d10, d11, [sp], #16\n"
        "  ldp d12, d13, [sp], #16\n"
        "  ldp d14, d15, [sp], #16\n"
        "  ret\n"
        ".size coffer_stack_switch, . - coffer_stack_switch\n"
        // The first code on a new stack: x19 contains the body, x20 its argument.
        ".type coffer_stack_start, %function\n"
        "coffer_stack_start:\n"
        "  mov x0, x20\n"
        "  blr x19\n"
        "  brk #0\n"
        ".size coffer_stack_start, . - coffer_stack_start\n");

// The symbol is local, so its address must not come from the global offset table.
extern void coffer_stack_start(void) __attribute__((visibility("hidden")));

bool coffer_stack_begin(coffer_stack_place *place, void *stack, size_t bytes, void (*body)(void *), void *argument) {
  // x19 to x30, then d8 to d15. The stack pointer must always be a multiple of 16.
  uintptr_t *top = (uintptr_t *)(((uintptr_t)stack + bytes) & ~(uintptr_t)15) - 20;
  for (int index = 0; index < 20; index++) { top[index] = 0; }  // x29 = 0 ends backtraces
  top[0] = (uintptr_t)body;
  top[1] = (uintptr_t)argument;
  top[11] = (uintptr_t)coffer_stack_start;
  place->top = top;
  return true;
}

#else

// makecontext only passes arguments of type int.
static void begin(unsigned body_low, unsigned body_high, unsigned argument_low, unsigned argument_high) {
  void (*body)(void *) = (void (*)(void *))((uintptr_t)body_high << 32 | body_low);
  body((void *)((uintptr_t)argument_high << 32 | argument_low));
}

bool coffer_stack_begin(coffer_stack_place *place, void *stack, size_t bytes, void (*body)(void *), void *argument) {
  if (getcontext(place) != 0) { return false; }
  place->uc_stack.ss_sp = stack;
  place->uc_stack.ss_size = bytes;
  place->uc_link = NULL;
  uintptr_t code = (uintptr_t)body, data = (uintptr_t)argument;
  makecontext(place, (void (*)(void))begin, 4, (unsigned)code, (unsigned)((uint64_t)code >> 32), (unsigned)data,
              (unsigned)((uint64_t)data >> 32));
  return true;
}

void coffer_stack_switch(coffer_stack_place *from, const coffer_stack_place *to) { swapcontext(from, to); }

#endif
