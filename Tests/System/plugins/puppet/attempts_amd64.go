package main

import "syscall"

const sysProcessVMReadv = 310

// arm64 lacks these older calls.
func init() {
	ways["open with mode 3"] = func(a attempt) error {
		return closed(syscall.Syscall(syscall.SYS_OPEN, uintptr(text(a.Path)), accessMode3|syscall.O_TRUNC, 0))
	}
	ways["creat"] = func(a attempt) error {
		return closed(syscall.Syscall(syscall.SYS_CREAT, uintptr(text(a.Path)), 0o600, 0))
	}
	ways["chmod"] = func(a attempt) error {
		return failed(syscall.Syscall(syscall.SYS_CHMOD, uintptr(text(a.Path)), 0o666, 0))
	}
}
