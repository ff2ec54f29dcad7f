// Puppet is the plugin of Coffer's system tests. It is a secrets engine, unless an argument is "auth" or "database".
//
// It reports each call to the service at PUPPET_SERVICE, and follows the orders in the response. Without that variable,
// it just serves. "puppet attempt JSON" makes one attempt of attempts.go without any host, and prints its error.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/hashicorp/vault/sdk/plugin"
)

// The SDK replaces os.Stdout and os.Stderr with pipes to a gRPC stream.
var firstStdout, firstStderr = os.Stdout, os.Stderr

func main() {
	if len(os.Args) == 3 && os.Args[1] == "attempt" {
		var wanted attempt
		if err := json.Unmarshal([]byte(os.Args[2]), &wanted); err != nil {
			log.Fatal(err)
		}
		fmt.Print(textOf(wanted.run()))
		return
	}
	given, err := report("start", facts{
		"arguments": os.Args[1:], "environment": environment(), "uid": os.Getuid(), "inherited": inheritedDescriptors(),
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Print(given.Print)
	if slices.Contains(os.Args[1:], "database") {
		serveDatabase()
		return
	}
	serve := plugin.ServeMultiplex
	if given.IsSingle {
		serve = plugin.Serve
	}
	if err := serve(&plugin.ServeOpts{BackendFactoryFunc: newBackend}); err != nil {
		log.Fatal(err)
	}
}

func environment() map[string]string {
	variables := map[string]string{}
	for _, entry := range os.Environ() {
		name, value, _ := strings.Cut(entry, "=")
		variables[name] = value
	}
	return variables
}

// inheritedDescriptors tells by their numbers whether they are files or folders. Go opens its own with close-on-exec.
func inheritedDescriptors() map[int]bool {
	found := map[int]bool{}
	for number := 0; number < 1024; number++ {
		flags, _, errno := syscall.Syscall(syscall.SYS_FCNTL, uintptr(number), syscall.F_GETFD, 0)
		if errno == 0 && flags&syscall.FD_CLOEXEC == 0 {
			var status syscall.Stat_t
			syscall.Fstat(number, &status)
			kind := status.Mode & syscall.S_IFMT
			found[number] = kind == syscall.S_IFREG || kind == syscall.S_IFDIR
		}
	}
	return found
}

func textOf(err error) string {
	if err != nil {
		return err.Error()
	}
	return ""
}
