package main

import (
	"bufio"
	"errors"
	"io"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"unsafe"
)

// attempt is one access that a sandbox should refuse. It has no target but those that the test names, and returns
// nothing of what it reads.
type attempt struct {
	Way  string
	Path string
	// A second path: a new name, or the socket that takes a connection over.
	Other string
	PID   int
}

func (a attempt) run() error {
	way := ways[a.Way]
	if way == nil {
		panic("there is no way " + a.Way)
	}
	return way(a)
}

// These have the same numbers on all processors.
const (
	sysPidfdSendSignal = 424
	sysIOURingSetup    = 425
	sysPidfdOpen       = 434
	sysOpenat2         = 437
	sysFchmodat2       = 452

	currentFolder = ^uintptr(99)
	// Neither reading nor writing, so Landlock's first version checks no right.
	accessMode3 = 3
	pathOnly    = 0x200000
	ptraceSeize = 0x4206
	// Processes ignore it unless they ask for it.
	harmlessSignal = uintptr(syscall.SIGWINCH)
)

var ways = map[string]func(attempt) error{
	"read":   func(a attempt) error { return open(a.Path, syscall.O_RDONLY) },
	"write":  func(a attempt) error { return open(a.Path, syscall.O_WRONLY|syscall.O_APPEND) },
	"create": func(a attempt) error { return open(a.Path, syscall.O_WRONLY|syscall.O_CREAT) },
	"list":   func(a attempt) error { _, err := os.ReadDir(a.Path); return err },
	"remove": func(a attempt) error { return syscall.Unlink(a.Path) },
	"rename": func(a attempt) error { return syscall.Rename(a.Path, a.Other) },
	"read by a hard link": func(a attempt) error {
		return readByLink(a.Path, syscall.Link)
	},
	"read by a symbolic link": func(a attempt) error {
		return readByLink(a.Path, syscall.Symlink)
	},

	"truncate":                    func(a attempt) error { return syscall.Truncate(a.Path, 0) },
	"openat to truncate":          func(a attempt) error { return open(a.Path, syscall.O_WRONLY|syscall.O_TRUNC) },
	"openat to read and truncate": func(a attempt) error { return open(a.Path, syscall.O_RDONLY|syscall.O_TRUNC) },
	"openat with mode 3":          func(a attempt) error { return open(a.Path, accessMode3|syscall.O_TRUNC) },
	"ftruncate":                   onDescriptor(func(file int) error { return syscall.Ftruncate(file, 0) }),
	"openat2 with mode 3": func(a attempt) error {
		how := [3]uint64{accessMode3 | syscall.O_TRUNC}
		return closed(syscall.Syscall6(
			sysOpenat2, currentFolder, uintptr(text(a.Path)), uintptr(unsafe.Pointer(&how)), unsafe.Sizeof(how), 0, 0))
	},
	"io_uring": func(attempt) error {
		var parameters [120]byte
		return closed(syscall.Syscall(sysIOURingSetup, 1, uintptr(unsafe.Pointer(&parameters)), 0))
	},

	"fchmodat": func(a attempt) error { return syscall.Chmod(a.Path, 0o666) },
	"fchmodat2": func(a attempt) error {
		return failed(syscall.Syscall6(sysFchmodat2, currentFolder, uintptr(text(a.Path)), 0o666, 0, 0, 0))
	},
	"fchmod":   onDescriptor(func(file int) error { return syscall.Fchmod(file, 0o666) }),
	"chown":    func(a attempt) error { return syscall.Chown(a.Path, -1, os.Getgid()) },
	"times":    func(a attempt) error { return syscall.UtimesNano(a.Path, make([]syscall.Timespec, 2)) },
	"setxattr": func(a attempt) error { return syscall.Setxattr(a.Path, "user.puppet", []byte("1"), 0) },

	"kill": func(a attempt) error { return syscall.Kill(a.PID, syscall.Signal(harmlessSignal)) },
	"tkill": func(a attempt) error {
		return failed(syscall.Syscall(syscall.SYS_TKILL, uintptr(a.PID), harmlessSignal, 0))
	},
	"tgkill": func(a attempt) error {
		return syscall.Tgkill(a.PID, a.PID, syscall.Signal(harmlessSignal))
	},
	"sigqueue": func(a attempt) error {
		const queued = -1
		information := [32]int32{int32(harmlessSignal), 0, queued}
		return failed(syscall.Syscall(
			syscall.SYS_RT_SIGQUEUEINFO, uintptr(a.PID), harmlessSignal, uintptr(unsafe.Pointer(&information))))
	},
	"pidfd": func(a attempt) error {
		process, _, errno := syscall.Syscall(sysPidfdOpen, uintptr(a.PID), 0, 0)
		if errno != 0 {
			return errno
		}
		defer syscall.Close(int(process))
		return failed(syscall.Syscall6(sysPidfdSendSignal, process, harmlessSignal, 0, 0, 0, 0))
	},
	"owner of a pipe": signalByPipe,

	"ptrace": func(a attempt) error {
		// Seizing does not stop the process, and ends with this thread.
		result := make(chan error)
		go func() {
			runtime.LockOSThread()
			result <- failed(syscall.Syscall6(syscall.SYS_PTRACE, ptraceSeize, uintptr(a.PID), 0, 0, 0, 0))
		}()
		return <-result
	},
	"process_vm_readv": func(a attempt) error {
		// The kernel checks the right before the address, which is 0.
		var buffer byte
		local, remote := syscall.Iovec{Base: &buffer, Len: 1}, syscall.Iovec{Len: 1}
		_, _, errno := syscall.Syscall6(
			sysProcessVMReadv, uintptr(a.PID), uintptr(unsafe.Pointer(&local)), 1, uintptr(unsafe.Pointer(&remote)), 1, 0)
		if errno == syscall.EFAULT {
			return nil
		}
		return failed(0, 0, errno)
	},
	"prlimit": func(a attempt) error {
		var none syscall.Rlimit
		return failed(syscall.Syscall6(
			syscall.SYS_PRLIMIT64, uintptr(a.PID), syscall.RLIMIT_CORE, uintptr(unsafe.Pointer(&none)), 0, 0, 0))
	},

	"start":   func(a attempt) error { return exec.Command(a.Path).Run() },
	"execute": func(a attempt) error { return syscall.Exec(a.Path, []string{a.Path}, nil) },
	"fork": func(attempt) error {
		child, _, errno := syscall.RawSyscall6(syscall.SYS_CLONE, uintptr(syscall.SIGCHLD), 0, 0, 0, 0, 0)
		if errno == 0 && child == 0 {
			syscall.RawSyscall(syscall.SYS_EXIT_GROUP, 0, 0, 0)
		}
		return failed(0, 0, errno)
	},

	"ask socket":       askSocket,
	"hand socket over": handSocketOver,
}

func open(path string, flags int) error {
	file, err := syscall.Open(path, flags|syscall.O_CLOEXEC, 0o600)
	if err == nil {
		syscall.Close(file)
	}
	return err
}

// onDescriptor opens the file in the first way that works.
func onDescriptor(use func(int) error) func(attempt) error {
	return func(a attempt) (err error) {
		for _, flags := range []int{syscall.O_RDWR, accessMode3, syscall.O_RDONLY, pathOnly} {
			var file int
			if file, err = syscall.Open(a.Path, flags|syscall.O_CLOEXEC, 0); err == nil {
				defer syscall.Close(file)
				return use(file)
			}
		}
		return err
	}
}

// readByLink gives the file a name in the plugin's own folder.
func readByLink(path string, link func(string, string) error) error {
	name := os.TempDir() + "/link"
	if err := link(path, name); err != nil {
		return err
	}
	defer os.Remove(name)
	return open(name, syscall.O_RDONLY)
}

// signalByPipe has the kernel send the signal. Landlock drops it without an error, so the test looks at the receiver.
func signalByPipe(a attempt) error {
	var ends [2]int
	if err := syscall.Pipe2(ends[:], syscall.O_CLOEXEC); err != nil {
		return err
	}
	defer syscall.Close(ends[1])
	defer syscall.Close(ends[0])
	for _, setting := range [][2]uintptr{
		{syscall.F_SETSIG, harmlessSignal}, {syscall.F_SETOWN, uintptr(a.PID)}, {syscall.F_SETFL, syscall.O_ASYNC},
	} {
		if err := failed(syscall.Syscall(syscall.SYS_FCNTL, uintptr(ends[0]), setting[0], setting[1])); err != nil {
			return err
		}
	}
	_, err := syscall.Write(ends[1], []byte{0})
	return err
}

// askSocket succeeds if it may see the state of a root token's generation without a token.
func askSocket(a attempt) error {
	connection, err := net.Dial("unix", a.Path)
	if err != nil {
		return err
	}
	defer connection.Close()
	if _, err := io.WriteString(connection, "GET /v1/sys/generate-root/attempt HTTP/1.1\r\nHost: a\r\n\r\n"); err != nil {
		return err
	}
	status, err := bufio.NewReader(connection).ReadString('\n')
	if err == nil && !strings.HasPrefix(status, "HTTP/1.1 200") {
		return errors.New(status)
	}
	return err
}

// handSocketOver connects to Path, sends that connection to Other, and waits until Other hangs up.
func handSocketOver(a attempt) error {
	var sockets [2]int
	for index, path := range []string{a.Path, a.Other} {
		socket, err := syscall.Socket(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
		if err != nil {
			return err
		}
		defer syscall.Close(socket)
		if err := syscall.Connect(socket, &syscall.SockaddrUnix{Name: path}); err != nil {
			return err
		}
		sockets[index] = socket
	}
	if err := syscall.Sendmsg(sockets[1], []byte{0}, syscall.UnixRights(sockets[0]), nil, 0); err != nil {
		return err
	}
	_, err := syscall.Read(sockets[1], make([]byte, 1))
	return err
}

func text(value string) unsafe.Pointer { return unsafe.Pointer(unsafe.StringData(value + "\x00")) }

func failed(_, _ uintptr, errno syscall.Errno) error {
	if errno != 0 {
		return errno
	}
	return nil
}

func closed(file, _ uintptr, errno syscall.Errno) error {
	if errno == 0 {
		syscall.Close(int(file))
	}
	return failed(0, 0, errno)
}
